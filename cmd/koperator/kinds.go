package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// spellings are the lower-case names of a kind.
type spellings []string

var (
	clusterKind    = spellings{"kafkacluster", "kafkaclusters", "kc", "kopc"}
	userKind       = spellings{"kafkauser", "kafkausers", "ku", "kopu", "user"}
	topicKind      = spellings{"kafkatopic", "kafkatopics", "kt", "kopt", "topic"}
	backupKind     = spellings{"kafkabackup", "kafkabackups", "kopb"}
	setKind        = spellings{"kafkaconnectorset", "kafkaconnectorsets", "kopcs"}
	operationKind  = spellings{"cruisecontroloperation", "cruisecontroloperations", "cco", "operation", "operations"}
	adjustmentKind = spellings{"kafkaadjustment", "kafkaadjustments", "ka", "adjustment", "adjustments"}
)

// match reads a kind as kubectl does: in any case, and with an optional version and the start of the group.
func (s spellings) match(text string) bool {
	kind, qualifier, _ := strings.Cut(strings.ToLower(text), ".")
	group := strings.TrimPrefix(qualifier, v1beta1.GroupVersion.Version+".")
	return slices.Contains(s, kind) && strings.HasPrefix(v1beta1.GroupVersion.Group, group)
}

// cut removes the kind from KIND/NAME, which is what kubectl get -o name prints. It returns any other argument as it is.
func (s spellings) cut(arg string) (name string, hasKind bool) {
	kind, name, _ := strings.Cut(arg, "/")
	if name == "" || !s.match(kind) {
		return arg, false
	}
	return name, true
}

// dropKind lets every command whose usage has CLUSTER or KAFKABACKUP take KIND/NAME. It edits the arguments that cobra passes on to RunE.
func dropKind(command *cobra.Command, args []string) {
	if len(args) == 0 {
		return
	}
	switch {
	case strings.Contains(command.Use, "CLUSTER"):
		args[0], _ = clusterKind.cut(args[0])
	case strings.Contains(command.Use, "KAFKABACKUP"):
		args[0], _ = backupKind.cut(args[0])
	}
}
