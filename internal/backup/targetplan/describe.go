package targetplan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/units"
)

func (p *Plan) addNotes() {
	note := func(text string, applies func(Topic) bool) {
		var names []string
		for _, t := range p.Topics {
			if applies(t) {
				names = append(names, t.Name)
			}
		}
		if len(names) > 0 {
			p.Notes = append(p.Notes, text+": "+listOf(names))
		}
	}
	note("These topics exist, and keep the settings that they have", func(t Topic) bool { return t.Existing > 0 })
	note("These topics have more partitions than in the backup, so keys map to other partitions", func(t Topic) bool { return t.Existing > len(t.Sizes) })
	note("These topics get fewer replicas than they had", func(t Topic) bool { return t.ReplicationFactor < t.Source.ReplicationFactor })
	note("These tiered topics are restored to local volumes, without tiering", func(t Topic) bool { return t.Source.Config["remote.storage.enable"] == "true" })
	note("A partition was offline at this checkpoint, and may lack its last records", func(t Topic) bool {
		return slices.ContainsFunc(t.Source.Partitions, func(p format.Partition) bool { return p.Offline })
	})
	note("These topics have unlimited retention in the backup, and keep it", func(t Topic) bool {
		return t.Source.Deletes() && t.Source.Config[format.RetentionMs] == format.Unlimited
	})
	note("Retention is held until you release it, because it would delete old records at once", func(t Topic) bool {
		_, isHeld := p.Held[t.Name]
		return isHeld
	})
	if len(p.request.Exclude) > 0 {
		p.Notes = append(p.Notes, "These topics and their group offsets are left out: "+listOf(p.request.Exclude))
	}
	var stale []string
	for _, g := range slices.Concat(p.checkpoint.Groups, p.checkpoint.Queues) {
		isConcerned := p.isWholeCluster() || slices.ContainsFunc(g.Offsets, func(o format.Offset) bool { return p.request.Includes(o.Topic) })
		if g.Stale && isConcerned {
			stale = append(stale, g.Name)
		}
	}
	if len(stale) > 0 {
		p.Notes = append(p.Notes, "These groups' coordinator was offline at this checkpoint, so they get earlier offsets: "+listOf(stale))
	}
	for _, acl := range p.checkpoint.ACLs {
		if locksTopic(acl) && p.request.Includes(acl.ResourceName) {
			p.Notes = append(p.Notes, fmt.Sprintf("Topic %s denied every user at this checkpoint, as during a restore, so neither it nor that ACL is restored", acl.ResourceName))
		}
	}
	if p.isWholeCluster() && slices.ContainsFunc(p.checkpoint.ACLs, isBlanket) {
		p.Notes = append(p.Notes, "ACLs that allow or deny everything to every user are not restored: see spec.authorization.allowAll")
	}
}

// AddLosses names those of the requested topics. Producers refill a recreated topic at once, so its plan would look ordinary.
func (p *Plan) AddLosses(losses []ledger.Loss) {
	var deletions []string
	for _, l := range losses {
		isRequested := l.Topic == "" || p.request.Includes(l.Topic)
		if !isRequested || slices.Contains(p.request.Exclude, l.Topic) {
			continue
		}
		if l.IsDeletion {
			deletions = append(deletions, l.String())
		} else {
			p.losses = append(p.losses, l.String())
		}
	}
	p.losses = append(p.losses, deletions...)
}

// Lacks sums up the losses for a status message.
func (p *Plan) Lacks() string {
	const most = 3
	return reconcile.List(p.losses, most)
}

func (p *Plan) describeLosses() string {
	if len(p.losses) == 0 {
		return ""
	}
	lines := reconcile.Abridge(p.losses, 200)
	return fmt.Sprintf("\nThis checkpoint LACKS RECORDS that earlier ones have. To restore those, choose such a time with %s:\n  %s\n", timeSetting, strings.Join(lines, "\n  "))
}

func (p *Plan) adviceForClients() []string {
	advice := []string{p.compareCAs()}
	if len(p.target.Groups) > 0 {
		advice = append(advice, "These groups already use the cluster, and ignore their restored offsets until they restart: "+listOf(p.target.Groups)+".")
	}
	return append(advice,
		"Restart consumers that kept running, and reset any offsets that are stored outside Kafka.",
		"Delete the local state of Kafka Streams applications before they start, because it can be ahead of the restored topics.")
}

func (p *Plan) compareCAs() string {
	switch {
	case len(p.checkpoint.CAs) == 0 || len(p.target.CAs) == 0:
		return "The backup does not say which CA its cluster had. Unless you have restored its Secrets, clients need new credentials."
	case slices.ContainsFunc(p.target.CAs, func(ca string) bool { return slices.Contains(p.checkpoint.CAs, ca) }):
		return "The cluster has the same CA as the backed-up one."
	}
	return "The cluster has ANOTHER CA than the backed-up one, so clients need its CA certificate and new client certificates. " +
		"To keep the old CA, see docs/restore.md#restoring-a-cluster."
}

// Describe returns what a user approves. checkpoint is its time, and window the range of all checkpoints.
func (p *Plan) Describe(checkpoint, window string) string {
	var text strings.Builder
	say := func(line string, args ...any) { fmt.Fprintf(&text, line+"\n", args...) }
	var partitions int
	var names []string
	for _, t := range p.Topics {
		partitions, names = partitions+len(t.Sizes), append(names, t.Name)
	}
	once, replicated := p.bytes()
	say("Backup:      %s", p.checkpoint.Owner)
	say("Window:      %s", window)
	say("Checkpoint:  %s", checkpoint)
	if len(p.Topics) == 0 {
		return text.String() + p.describeRevoked() + p.describeLosses()
	}
	say("Topics:      %s", listOf(names))
	say("Partitions:  %d, with %s of records (%s with all replicas)", partitions, units.FormatBytes(once), units.FormatBytes(replicated))
	if p.isWholeCluster() {
		say("Groups:      %d", len(PositionsOf(p.checkpoint, p.request).names()))
		say("ACLs:        %d", p.countACLs())
		say("Quotas:      %d", len(Quotas(p.checkpoint, nil)))
		say("\nThe cluster stops while its volumes are written, and clients are denied until the restore is complete.")
		say("Records keep their offsets. Transactions that were open at the checkpoint are aborted.")
		if indexing := task.IndexingTime(replicated / int64(max(p.target.Brokers, 1))); indexing >= time.Minute {
			say("The brokers then take about %s to start, because they rebuild their indexes.", duration.HumanDuration(indexing))
		}
		say("%s", strings.Join(p.adviceForClients(), "\n"))
	} else {
		say("\nThe committed records of %s are produced into %s. Clients are denied there meanwhile, and the cluster keeps running.", listOf(p.request.Sources()), listOf(p.request.Targets()))
		say("The records get NEW OFFSETS, and no ACLs are restored.")
	}
	for _, line := range p.describeGroups() {
		say("%s", line)
	}
	for _, note := range p.Notes {
		say("%s.", note)
	}
	return text.String() + p.describeRevoked() + p.describeLosses()
}
