package main

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/access"
)

// arguments lets the program complete its own commands. For that, kubectl runs it under the name kubectl_complete-koperator.
func arguments() []string {
	if strings.HasPrefix(filepath.Base(os.Args[0]), "kubectl_complete-") {
		return append([]string{cobra.ShellCompRequestCmd}, os.Args[1:]...)
	}
	return os.Args[1:]
}

// suggester lists names from the namespace's resources. It never asks Kafka, which would take too long for a key press.
type suggester func(context.Context, *connection) []string

// placeholders are the words in a command's usage that can stand for its first argument.
var placeholders = map[string]suggester{
	"CLUSTER":     namesIn("", &v1beta1.KafkaClusterList{}),
	"SET":         namesIn("", &v1beta1.KafkaConnectorSetList{}),
	"KAFKABACKUP": namesIn("", &v1beta1.KafkaBackupList{}),
	"ku/USER":     namesIn("ku/", &v1beta1.KafkaUserList{}),
	"kt/TOPIC":    namesIn("kt/", &v1beta1.KafkaTopicList{}),
	"operation":   namesIn("operation/", &v1beta1.CruiseControlOperationList{}),
	"adjustment":  namesIn("adjustment/", &v1beta1.KafkaAdjustmentList{}),
	"TOPIC":       namesInKafka(v1beta1.ResourceTopic),
	"GROUP":       namesInKafka(v1beta1.ResourceGroup),
}

var flagSuggesters = map[string]suggester{
	"kafka-cluster": placeholders["CLUSTER"],
	"kafka-user":    namesIn("", &v1beta1.KafkaUserList{}),
	"backup":        placeholders["KAFKABACKUP"],
	"topic":         placeholders["TOPIC"],
}

func namesIn(prefix string, list client.ObjectList) suggester {
	return func(ctx context.Context, c *connection) (names []string) {
		_ = c.List(ctx, list, client.InNamespace(c.namespace)) // an error leaves nothing to suggest
		_ = meta.EachListItem(list, func(item runtime.Object) error {
			names = append(names, prefix+item.(metav1.Object).GetName())
			return nil
		})
		return names
	}
}

func namesInKafka(resource v1beta1.ResourceType) suggester {
	return func(ctx context.Context, c *connection) (names []string) {
		found, _ := c.readTeam(ctx) // an error leaves nothing to suggest
		for _, u := range found.users {
			names = append(names, access.Names(u, resource)...)
		}
		if resource == v1beta1.ResourceTopic {
			for i := range found.topics {
				names = append(names, nameInKafka(&found.topics[i]))
			}
		}
		return slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "*") })
	}
}

// addCompletion gives a command and those below it the completion that their usage and flags call for.
func (k *kubernetes) addCompletion(command *cobra.Command) {
	var first []suggester
	for _, word := range strings.FieldsFunc(command.Use, func(r rune) bool { return strings.ContainsRune(" ()[]|", r) }) {
		if suggest := placeholders[word]; suggest != nil {
			first = append(first, suggest)
		}
	}
	if len(first) > 0 {
		command.ValidArgsFunction = func(command *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveDefault
			}
			return k.completion(first...)(command, args, typed)
		}
	}
	for name, suggest := range flagSuggesters {
		if command.Flags().Lookup(name) != nil {
			cobra.CheckErr(command.RegisterFlagCompletionFunc(name, k.completion(suggest)))
		}
	}
	for _, below := range command.Commands() {
		k.addCompletion(below)
	}
}

func (k *kubernetes) completion(suggesters ...suggester) cobra.CompletionFunc {
	return func(command *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		c, err := k.connect()
		if err != nil {
			return nil, cobra.ShellCompDirectiveError
		}
		ctx, cancel := context.WithTimeout(command.Context(), 5*time.Second)
		defer cancel()
		var names []string
		for _, suggest := range suggesters {
			names = append(names, suggest(ctx, c)...)
		}
		names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, typed) || printable(name) != name })
		slices.Sort(names)
		return slices.Compact(names), cobra.ShellCompDirectiveNoFileComp
	}
}
