package adopt

import (
	"bytes"
	"context"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/procedure"
)

type phase string

const (
	preparing phase = "Preparing" // the old cluster is untouched
	switching phase = "Switching"
	adopted   phase = "Adopted"
	reverting phase = "Reverting"

	journalType corev1.SecretType = "kafka.koperator.dev/adoption"
)

// journal has everything needed to resume or revert once the old Pods are gone. Its field names are the stored format.
type journal struct {
	Phase phase
	From  string

	// What the adoption creates.
	Cluster *v1beta1.KafkaCluster
	Secrets []*corev1.Secret
	Topics  []*v1beta1.KafkaTopic
	Users   []*v1beta1.KafkaUser

	// The old cluster.
	Workloads []workload
	Nodes     []savedNode
	Services  []*corev1.Service
	Redirects []redirect
	Claims    []metav1.ObjectMeta
	Listeners []string
	// Retention has the retention properties in each node's file, by node ID.
	Retention map[int32]map[string]string
	// Leftovers are released from the old operator when the adoption is finalized.
	Leftovers []leftover

	store *procedure.Journal
}

// workload runs old Pods. It is deleted if it is Saved, and otherwise scaled to zero.
type workload struct {
	Ref           ref
	Replicas      int32
	Saved         *object
	Pods          []string
	ManagedFields []metav1.ManagedFieldsEntry
}

// leftover is in the cluster's namespace, unless it names one.
type leftover struct {
	ref
	Namespace string
}

func secretIn(namespace, name string) leftover { return leftover{ref{"v1", "Secret", name}, namespace} }

type savedNode struct {
	Pod                    *corev1.Pod
	IsBroker, IsController bool
}

func (n savedNode) ref() ref { return ref{"v1", "Pod", n.Pod.Name} }

func objects[T client.Object](items []T) []client.Object {
	return mapped(items, func(o T) client.Object { return o })
}

// foundation is created before Kafka stops, and applications after it has started.
func (j *journal) foundation() []client.Object { return append(objects(j.Secrets), j.Cluster) }
func (j *journal) applications() []client.Object {
	return append(objects(j.Topics), objects(j.Users)...)
}

// printManifests leaves out the Secrets.
func (j *journal) printManifests(out io.Writer) error {
	for _, o := range append([]client.Object{j.Cluster}, j.applications()...) {
		text, err := yaml.Marshal(o)
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintf(out, "---\n%s", bytes.TrimSuffix(text, []byte("status: {}\n"))); err != nil {
			return err
		}
	}
	return nil
}

func (j *journal) ref() ref { return ref{"v1", "Secret", j.store.Name} }

func (a *Adopter) store() *procedure.Journal {
	return &procedure.Journal{Client: a.Client, Namespace: a.Namespace, Name: a.Name + "-adoption", Type: journalType}
}

// loadJournal returns nil if there is none.
func (a *Adopter) loadJournal(ctx context.Context) (*journal, error) {
	j := &journal{store: a.store()}
	if found, err := j.store.Load(ctx, j); !found {
		return nil, err
	}
	if j.Phase != preparing {
		return j, nil
	}
	claims, err := a.ns().ownClaims(ctx, j.Cluster)
	if len(claims) > 0 { // something else has stopped the old Pods, and Koperator has taken over
		j.Phase = switching
	}
	return j, err
}

func (j *journal) record(ctx context.Context, next phase) error {
	j.Phase = next
	return j.store.Save(ctx, j)
}
