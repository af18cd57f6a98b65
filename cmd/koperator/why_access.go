package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/access"
	"koperator.dev/koperator/cmd/koperator/internal/records"
	"koperator.dev/koperator/internal/tenancy"
)

// This file is `why` for a team. It reads only the team's own namespace.

// orOnUserOrTopic lets why take ku/NAME and kt/NAME.
func (k *kubernetes) orOnUserOrTopic(command *cobra.Command) *cobra.Command {
	onOthers := command.RunE
	command.RunE = func(command *cobra.Command, args []string) error {
		user, isUser := userKind.cut(args[0])
		topic, isTopic := topicKind.cut(args[0])
		if !isUser && !isTopic {
			err := onOthers(command, args)
			if apierrors.IsNotFound(err) {
				return fmt.Errorf("%w\nFor a KafkaUser or a KafkaTopic, write ku/NAME or kt/NAME", err)
			}
			return err
		}
		c, err := k.connect()
		if err != nil {
			return err
		}
		team, err := c.readTeam(command.Context())
		if err != nil {
			return err
		}
		if isUser {
			return team.whyUser(command.OutOrStdout(), user, args[1:])
		}
		if len(args) > 1 {
			return fmt.Errorf("ask about a user instead: kubectl koperator why ku/NAME consume %s", topic)
		}
		return team.whyTopic(command.OutOrStdout(), topic)
	}
	return command
}

// team has the topics and users of a namespace.
type team struct {
	users  []*v1beta1.KafkaUser
	topics []v1beta1.KafkaTopic
}

func (c *connection) readTeam(ctx context.Context) (team, error) {
	users, err := c.usersOfNamespace(ctx)
	if err != nil {
		return team{}, err
	}
	topics := &v1beta1.KafkaTopicList{}
	if err := c.List(ctx, topics, client.InNamespace(c.namespace)); err != nil {
		return team{}, fmt.Errorf("listing KafkaTopics: %w", err)
	}
	return team{users, topics.Items}, nil
}

func nameInKafka(t *v1beta1.KafkaTopic) string { return cmp.Or(t.Spec.Name, t.Name) }

func isOfCluster(u *v1beta1.KafkaUser, t *v1beta1.KafkaTopic) bool {
	return u.Spec.ClusterRef.From(u.Namespace) == t.Spec.ClusterRef.From(t.Namespace)
}

// describeResource has its readiness, and every warning in its conditions.
func describeResource(kind string, meta metav1.ObjectMeta, conditions []metav1.Condition) tree {
	root := tree{text: fmt.Sprintf("%s %s: %s", kind, meta.Name, readiness(conditions, meta.Generation))}
	for _, c := range conditions {
		isWarning := c.Type == v1beta1.ConditionReady || c.Status != metav1.ConditionTrue
		if isWarning && !strings.Contains(root.String(), c.Message) {
			root.add("%s", c.Message)
		}
	}
	return root
}

// whyUser fails if the answer to a question is no, so that a script can ask.
func (t team) whyUser(out io.Writer, name string, question []string) error {
	needs, err := access.ParseNeeds(question)
	if err != nil {
		return err
	}
	var names []string
	for _, u := range t.users {
		if u.Name == name {
			return t.explainUser(out, u, needs)
		}
		names = append(names, u.Name)
	}
	return records.NotFound("KafkaUser", name, names)
}

func (t team) explainUser(out io.Writer, u *v1beta1.KafkaUser, needs []access.Need) error {
	root := describeResource("KafkaUser", u.ObjectMeta, u.Status.Conditions)
	var refusal error
	for _, need := range needs {
		verdict := access.Check(u, need)
		root.add("%s", verdict.Text)
		if !verdict.IsAllowed {
			refusal = errors.New("the answer is no")
		}
	}
	if len(needs) == 0 && u.Status.Binding != nil {
		t.addPermissions(&root, u)
	}
	_, err := fmt.Fprint(out, root)
	return cmp.Or(err, refusal)
}

// addPermissions lists what a user has, and what it lacks for the namespace's topics: a denial that nobody has named is probably one of those.
func (t team) addPermissions(root *tree, u *v1beta1.KafkaUser) {
	rights := tenancy.RightsIn(u.Status.Prefixes)
	root.add("namespace %s %s", u.Namespace, rights.Describe())
	asked := tenancy.Grants(&u.Spec)
	for _, acl := range slices.Concat(asked, rights.Denials(asked)) {
		verb := "may"
		if acl.Permission == v1beta1.DenyOperations {
			verb = "may not"
		}
		if rights.MayGrant(acl) {
			root.add("%s %s: %s", verb, strings.Trim(fmt.Sprint(acl.Operations), "[]"), strings.TrimSpace(fmt.Sprint(acl.Resource, " ", acl.Name)))
		}
	}
	const most = 6
	var lacking []string
	for i := range t.topics {
		for _, action := range []access.Action{access.Produce, access.Consume} {
			if verdict := access.Check(u, action.On(nameInKafka(&t.topics[i]))); !verdict.IsAllowed && isOfCluster(u, &t.topics[i]) {
				lacking = append(lacking, verdict.Text)
			}
		}
	}
	if len(lacking) > 0 {
		root.add("if it should do more with the namespace's topics").addEach("", lacking[:min(len(lacking), most)])
	}
	root.add("to ask about another name: kubectl koperator why ku/%s -n %s (consume TOPIC | produce TOPIC | join GROUP | transact ID)", u.Name, u.Namespace)
}

// whyTopic takes the name of the KafkaTopic, or that in Kafka.
func (t team) whyTopic(out io.Writer, name string) error {
	var names []string
	for i := range t.topics {
		topic := &t.topics[i]
		if topic.Name == name || nameInKafka(topic) == name {
			_, err := fmt.Fprint(out, t.explainTopic(topic))
			return err
		}
		names = append(names, topic.Name)
	}
	return records.NotFound("KafkaTopic", name, names)
}

func (t team) explainTopic(topic *v1beta1.KafkaTopic) tree {
	root := describeResource("KafkaTopic", topic.ObjectMeta, topic.Status.Conditions)
	var users []*v1beta1.KafkaUser
	for _, u := range t.users {
		if isOfCluster(u, topic) {
			users = append(users, u)
		}
	}
	if len(users) == 0 {
		root.add("namespace %s has no KafkaUser of this cluster: create one to use the topic", topic.Namespace)
		return root
	}
	for _, action := range []access.Action{access.Produce, access.Consume} {
		need := action.On(nameInKafka(topic))
		allowed := access.Allowed(users, need)
		for _, u := range allowed {
			root.add("KafkaUser %s", access.Check(u, need).Text)
		}
		if len(allowed) == 0 {
			root.add("KafkaUser %s", access.Check(access.Closest(users, need), need).Text)
		}
	}
	return root
}
