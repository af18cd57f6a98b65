package targetplan

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/tenancy"
)

// ACLs returns those to restore from a checkpoint. It adds the Deny ACLs of the newest one, because they may have revoked access since.
func ACLs(c, newest *format.Checkpoint) []format.ACL {
	return slices.Concat(restorable(c), laterDenials(c, newest))
}

func restorable(c *format.Checkpoint) []format.ACL {
	stops := sets.New[format.ACL]() // of the disk brake
	for _, mark := range c.ACLs {
		if mark.Principal == "User:"+brakeUser {
			mark.Principal = "User:*"
			stops.Insert(mark)
		}
	}
	return slices.DeleteFunc(slices.Clone(c.ACLs), func(a format.ACL) bool {
		return strings.HasPrefix(a.Principal, "User:"+ownUsers) || stops.Has(a) || isBlanket(a) || locksTopic(a) || allowsKafkaUser(a)
	})
}

func laterDenials(c, newest *format.Checkpoint) []format.ACL {
	earlier := sets.New(c.ACLs...)
	return slices.DeleteFunc(restorable(newest), func(a format.ACL) bool { return allows(a) || earlier.Has(a) })
}

// revokedSince returns the ACLs that a restore brings back, although the newest checkpoint shows that they were deleted.
func revokedSince(c, newest *format.Checkpoint) []format.ACL {
	kept := sets.New(newest.ACLs...)
	return slices.DeleteFunc(restorable(c), func(a format.ACL) bool { return !allows(a) || kept.Has(a) })
}

func allows(a format.ACL) bool { return a.Permission == int8(kmsg.ACLPermissionTypeAllow) }

// allowsKafkaUser finds the ACLs that a KafkaUser creates again. One that was deleted to revoke its certificate must stay without them.
func allowsKafkaUser(a format.ACL) bool {
	return allows(a) && tenancy.IsUserName(strings.TrimPrefix(a.Principal, "User:"))
}

// retiresPrincipal finds the mark of a KafkaUser's retired principal, which is restored, but says nothing about access to a topic.
func retiresPrincipal(a format.ACL) bool {
	return !allows(a) && a.ResourceType == int8(kmsg.ACLResourceTypeTopic) && !tenancy.MarkedUntil(a.ResourceName).IsZero()
}

// isBlanket finds the ACLs of spec.authorization.allowAll, which would open the target unnoticed, and those of a running restore.
func isBlanket(a format.ACL) bool {
	isEverything := a.ResourceName == kafka.AnyName || a.ResourceType == int8(kmsg.ACLResourceTypeCluster)
	return a.Principal == "User:*" && a.Operation == int8(kmsg.ACLOperationAll) && isEverything
}

// locksTopic finds the ACL with which the restore of one topic denies its clients, the backup's workers among them.
func locksTopic(a format.ACL) bool {
	return a == format.ACL{
		Principal: "User:*", Host: kafka.AnyHost, ResourceType: int8(kmsg.ACLResourceTypeTopic), ResourceName: a.ResourceName,
		PatternType: int8(kmsg.ACLResourcePatternTypeLiteral), Operation: int8(kmsg.ACLOperationAll), Permission: int8(kmsg.ACLPermissionTypeDeny),
	}
}

// principalsOf returns those of some of the ACLs.
func principalsOf(acls []format.ACL, counts func(format.ACL) bool) []string {
	principals := sets.New[string]()
	for _, a := range acls {
		if counts(a) {
			principals.Insert(a.Principal)
		}
	}
	return sets.List(principals)
}

// mostPrincipals is how many a plan names where a user approves their access.
const mostPrincipals = 200

// AddAccess says who gets access from the backup, and compares that with its newest checkpoint. Only a whole cluster gets ACLs.
func (p *Plan) AddAccess(newest *format.Checkpoint) task.Access {
	p.laterDenials = laterDenials(p.checkpoint, newest)
	p.revoked = revokedSince(p.checkpoint, newest)
	granted := principalsOf(restorable(p.checkpoint), allows)
	note := func(text string, principals []string, most int) {
		if len(principals) > 0 {
			p.Notes = append(p.Notes, text+": "+reconcile.List(principals, most))
		}
	}
	const few = 5
	note("These users get their ACLs only from their KafkaUsers", principalsOf(p.checkpoint.ACLs, allowsKafkaUser), few)
	note("These users get their ACLs back, even if you have revoked them after "+format.Stamp(newest.Time), granted, mostPrincipals)
	note("These users keep the Deny ACLs that they got after this checkpoint",
		principalsOf(p.laterDenials, func(a format.ACL) bool { return !retiresPrincipal(a) }), mostPrincipals)
	return task.Access{Granted: listOf(granted), Revoked: listOf(principalsOf(p.revoked, allows)), KnownUntil: newest.Time}
}

func (p *Plan) countACLs() int {
	return len(slices.DeleteFunc(slices.Concat(restorable(p.checkpoint), p.laterDenials), retiresPrincipal))
}

func (p *Plan) describeRevoked() string {
	if len(p.revoked) == 0 {
		return ""
	}
	byPrincipal := map[string][]string{}
	for _, a := range p.revoked {
		byPrincipal[a.Principal] = append(byPrincipal[a.Principal], describeACL(a))
	}
	var lines []string
	for _, principal := range slices.Sorted(maps.Keys(byPrincipal)) {
		lines = append(lines, principal+": "+listOf(byPrincipal[principal]))
	}
	return fmt.Sprintf("\nThis checkpoint BRINGS BACK ACLs that were deleted after it. To keep a user out, give it a Deny ACL before you approve:\n  %s\n",
		strings.Join(reconcile.Abridge(lines, mostPrincipals), "\n  "))
}

func describeACL(a format.ACL) string {
	text := fmt.Sprintf("%s on %s %s", kmsg.ACLOperation(a.Operation), strings.ToLower(kmsg.ACLResourceType(a.ResourceType).String()), a.ResourceName)
	if a.PatternType == int8(kmsg.ACLResourcePatternTypePrefixed) {
		text += "*"
	}
	if a.Host != kafka.AnyHost {
		text += " from " + a.Host
	}
	return text
}
