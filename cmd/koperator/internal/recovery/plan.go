package recovery

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/procedure"
	"koperator.dev/koperator/internal/kafka/metadatalog"
	"koperator.dev/koperator/internal/reconcile"
)

const (
	// epochGap puts the recovered log after any epoch that only the lost controllers knew.
	epochGap = 1000
	// maxLogRecovery is how much a killed broker may have to read at its start. Beyond that, it gets the five minutes for which a
	// controlled shutdown waits for a controller, and then stops cleanly.
	maxLogRecovery = 8 << 30
)

// plan is a pure function of an inspected survey.
type plan struct {
	*survey
	// isOnlyDown means that the quorum can elect a leader without help.
	isOnlyDown bool
	source     *node
	clusterID  string
	epoch      int32
	voters     map[int32]metadatalog.UUID
	// retired are the directory IDs of lost voters, including those of earlier recoveries.
	retired   sets.Set[string]
	elections []election
	// soleReplicas counts, by broker, the partitions whose ISR shrinks to that broker although other members have survived.
	soleReplicas map[int32]int
	changes      []change
	losses       []loss
}

// change is what happens to one volume.
type change struct {
	Node           int32
	Volume         string
	ReplacesLog    bool
	MetaProperties string
	Strays         []string
}

// loss is something that the user must accept.
type loss struct{ kind, subject string }

const (
	lossRecent     = "Metadata changes that reached only the lost volumes"
	lossCheckpoint = "Metadata that Koperator saw committed, so it will ask you to accept the loss"
	lossDamaged    = "Newer metadata in a damaged copy"
	lossStray      = "Partition directories that the metadata does not assign to their broker. They are set aside, or Kafka would discard them"
	lossLeader     = "Records that only a lost or stopped leader had. An in-sync replica takes over with everything that it holds"
	lossUnclean    = "ACKNOWLEDGED RECORDS of partitions that have no in-sync replica left. The survivor keeps what it holds"
	lossOutdated   = "ACKNOWLEDGED RECORDS that the most advanced replica lacks. The metadata is older than the partitions, so their ISRs are unknown"
	lossElection   = "ALL RECORDS of partitions with unclean.leader.election.enable, if an empty replica starts first"
	lossTotal      = "ALL RECORDS of partitions that have no replica left"
)

// newest returns the node whose log would win an election. Its uncommitted tail is kept, because it may have been committed elsewhere.
func newest(nodes []*node) *node {
	return slices.MaxFunc(nodes, func(a, b *node) int { return a.end.Compare(b.end) })
}

// newPlan needs the logs of all controllers and of the newest node.
func newPlan(s *survey, before origin, newID func() metadatalog.UUID) *plan {
	p := &plan{survey: s, source: newest(s.nodes), retired: s.annotated(v1beta1.AnnotationRetiredVoters)}
	if p.checkIdentity(); len(p.refusals) == 0 {
		p.checkQuorum()
	}
	if len(p.refusals) > 0 {
		return p
	}
	p.checkRoom()
	p.findMetadataLosses(before)
	p.planElections(before.Serving)
	p.planVolumes(newID)
	return p
}

func (p *plan) checkIdentity() {
	owners := map[string][]string{}
	for id := range p.annotated(v1beta1.AnnotationClusterID) {
		owners[id] = []string{"PVC annotations"}
	}
	for _, n := range p.nodes {
		for _, v := range n.volumes {
			if v.clusterID == "" {
				continue
			}
			p.clusterID, owners[v.clusterID] = v.clusterID, append(owners[v.clusterID], v.pvc.Name)
			if v.nodeID != fmt.Sprint(n.ID) {
				p.refuse("PVC %s of node %d has the data of node %s: give each node its own volume back", v.pvc.Name, n.ID, v.nodeID)
			}
			if p.retired.Has(v.directory.Base64()) {
				p.refuse("PVC %s has a voter that an earlier recovery has replaced: delete that PVC and its Pod", v.pvc.Name)
			}
		}
	}
	if len(owners) > 1 {
		var clusters []string
		for _, id := range slices.Sorted(maps.Keys(owners)) {
			clusters = append(clusters, fmt.Sprintf("%s (%s)", id, strings.Join(owners[id], ", ")))
		}
		p.refuse("the volumes belong to different Kafka clusters, %s: replace the PVCs that do not belong here", strings.Join(clusters, " and "))
	}
}

func (p *plan) checkQuorum() {
	for _, n := range p.nodes {
		if majority := p.electors(n); majority != nil {
			p.isOnlyDown = true
			p.refuse("the quorum is not lost: controllers %v have their metadata, and can elect a leader. To see what keeps them from it: kubectl koperator why %s -n %s", majority, p.kc.Name, p.kc.Namespace)
			return
		}
	}
	switch {
	case p.source.end.Offset == 0:
		p.refuse("no node has a usable copy of the metadata log: %s", restoreBackup)
	case len(p.source.log.Voters) == 0:
		p.refuse("the quorum is static, so its voters cannot be replaced: bring back a majority of them, or %s", restoreBackup)
	case !slices.ContainsFunc(p.nodes, (*node).isVoter):
		p.refuse("all controllers are changing their roles: revert that change of the spec")
	}
}

// electors returns the majority that would elect a candidate, if any. During a change of voters, each candidate goes by its own log.
func (p *plan) electors(candidate *node) (ids []int32) {
	if !candidate.IsController() || candidate.end.Offset == 0 {
		return nil
	}
	voters := candidate.log.Voters
	for _, n := range p.nodes {
		if n.IsController() && n.end.Offset > 0 && voters[n.ID] == n.metadata().directory && n.end.Compare(candidate.end) <= 0 {
			ids = append(ids, n.ID)
		}
	}
	if 2*len(ids) <= len(voters) || !slices.Contains(ids, candidate.ID) {
		return nil
	}
	return ids
}

// checkRoom allows for the recovered log, its next snapshot, and what the start script requires.
func (p *plan) checkRoom() {
	for _, n := range p.nodes {
		v := n.metadata()
		free, size := v.free, v.Size.Value()
		if v.gone != "" || v.isUnbound {
			free = size
		}
		needed := int64(2*len(p.source.log.Snapshot)+len(p.source.log.Batches)+len(v.replicas)<<16) + 8<<20 + min(size/1000, 256<<20)
		if n.isVoter() && free < needed {
			p.refuse("volume %s of node %d has %d MiB free, and needs %d MiB: increase its size (docs/storage.md)", v.Name, n.ID, free>>20, needed>>20+1)
		}
	}
}

func (p *plan) lose(kind, format string, args ...any) {
	p.losses = append(p.losses, loss{kind, fmt.Sprintf(format, args...)})
}

func (p *plan) findMetadataLosses(before origin) {
	end := p.source.end
	p.lose(lossRecent, "any after %s", timeOf(end))
	var seen metadatalog.End
	if json.Unmarshal([]byte(before.Annotations[v1beta1.AnnotationMetadataCheckpoint]), &seen) == nil && seen.Compare(end) >= 0 {
		p.lose(lossCheckpoint, "up to offset %d, at %s", seen.Offset, timeOf(seen))
	}
	p.epoch = seen.Epoch
	for _, n := range p.nodes {
		if n.apparentEnd.Compare(end) > 0 {
			p.lose(lossDamaged, "node %d, up to offset %d", n.ID, n.apparentEnd.Offset)
		}
		p.epoch = max(p.epoch, n.end.Epoch, n.apparentEnd.Epoch, n.metadata().election)
	}
	p.epoch += epochGap
}

// planVolumes never gives an empty volume the directory ID of a lost one, which could then vote twice if it came back. It leaves the empty
// volumes of other nodes to broker-manager, which rebuilds them once there is a quorum.
func (p *plan) planVolumes(newID func() metadatalog.UUID) {
	p.voters = map[int32]metadatalog.UUID{}
	for _, directory := range p.source.log.Voters {
		p.retired.Insert(directory.Base64())
	}
	for _, n := range p.nodes {
		for _, v := range n.volumes {
			c := change{Node: n.ID, Volume: v.Name, ReplacesLog: n.isVoter() && v == n.metadata(), Strays: p.findStrays(n, v)}
			directory := v.directory
			if n.isVoter() && v.clusterID == "" {
				directory = newID()
				c.MetaProperties = fmt.Sprintf("version=1\ncluster.id=%s\nnode.id=%d\ndirectory.id=%s", p.clusterID, n.ID, directory.Base64())
			}
			if p.retired.Delete(directory.Base64()); c.ReplacesLog {
				p.voters[n.ID] = directory
			}
			if c.ReplacesLog || c.MetaProperties != "" || len(c.Strays) > 0 {
				p.changes = append(p.changes, c)
			}
		}
	}
}

// stopsCleanly applies to all nodes alike: a leader that outlived its followers would accept records that no other replica has.
func (p *plan) stopsCleanly() bool {
	return slices.ContainsFunc(p.nodes, func(n *node) bool {
		var active int64
		for _, v := range n.volumes {
			active += v.activeBytes
		}
		return n.isReady() && active > maxLogRecovery
	})
}

// starting returns the nodes that can start without a rebuild.
func (p *plan) starting() (ids []int32) {
	for _, n := range p.nodes {
		if n.isVoter() || !n.isLeaving && !slices.ContainsFunc(n.volumes, func(v *volume) bool { return v.clusterID == "" }) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

func timeOf(end metadatalog.End) string {
	return time.UnixMilli(end.Timestamp).UTC().Format(time.RFC3339)
}

func (p *plan) describeCopies() string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NODE\tROLES\tEPOCH\tEND OFFSET\tMETADATA LOG")
	for _, n := range p.nodes {
		state := fmt.Sprintf("%d\t%d\t%s", n.end.Epoch, n.end.Offset, cmp.Or(n.damage, "present"))
		if n.end.Offset == 0 {
			state = "-\t-\t" + cmp.Or(n.metadata().gone, n.damage, "empty")
		} else if n == p.source && len(p.refusals) == 0 {
			state += ", chosen"
		}
		fmt.Fprintf(table, "%d\t%s\t%s\n", n.ID, joinRoles(n, ","), state)
	}
	_ = table.Flush() // into memory
	return text.String()
}

// describeShrunkISRs is empty if no partition comes to depend on one broker.
func (p *plan) describeShrunkISRs() string {
	var lines []string
	for _, id := range slices.Sorted(maps.Keys(p.soleReplicas)) {
		lines = append(lines, fmt.Sprintf("Broker %d, partitions: %d", id, p.soleReplicas[id]))
	}
	if len(lines) == 0 {
		return ""
	}
	return procedure.Section("Some partitions restart with one in-sync replica, because the others may be behind. They are offline until "+
		"that broker is back, and refuse acks=all writes until enough followers have rejoined (docs/repair.md#the-controller-quorum-is-lost)", lines)
}

func (p *plan) describe() string {
	stop := "Stop all nodes. Brokers are killed, because a controlled shutdown needs a quorum"
	if p.stopsCleanly() {
		stop = "Stop all nodes. Without a quorum that takes five minutes, but spares the brokers a long log recovery"
	}
	return procedure.Section("Plan", []string{
		stop,
		fmt.Sprintf("Choose again, and rebuild controllers %v from the newest copy, now that of node %d", slices.Sorted(maps.Keys(p.voters)), p.source.ID),
		"Keep whatever is replaced on its volume, in " + backupName(p.epoch),
		"Start the cluster. Producers may duplicate writes that are unacknowledged now, even if they are idempotent",
	}) + "\n" + describeLosses("What may be lost", p.losses)
}

func describeLosses(title string, losses []loss) string {
	var lines []string
	for _, kind := range []string{lossRecent, lossLeader, lossCheckpoint, lossDamaged, lossStray, lossOutdated, lossUnclean, lossElection, lossTotal} {
		var subjects []string
		for _, l := range losses {
			if l.kind == kind {
				subjects = append(subjects, l.subject)
			}
		}
		// These can be most of a cluster's partitions, and would bury the rest.
		slices.Sort(subjects)
		if kind == lossLeader || kind == lossOutdated {
			subjects = reconcile.Abridge(subjects, 10)
		}
		if len(subjects) > 0 {
			lines = append(lines, kind+": "+strings.Join(subjects, ", "))
		}
	}
	return procedure.Section(title, lines)
}
