//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Three brokers are added, each broken in another way. Conditions and Events say what is wrong with each, the others go on
// as if nothing had happened, and each heals when its cause is gone.
func (o *orders) brokenBrokersHarmNobody(t *testing.T) {
	const badImage, noClass, badProperty = int32(103), int32(104), int32(105)
	className := o.namespace // unique, because classes have no namespace
	before := o.lives(t)
	tr := o.trafficOn(t, "broken-brokers")
	// The new brokers must stay empty, and the next story drains one by hand.
	o.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Rebalancing = &v1beta1.Automation{Enabled: new(false)} })

	unborn := volume(extraVolume, "64Mi")
	unborn.StorageClassName = &className
	o.addBrokers(t, []int32{badImage, noClass, badProperty},
		v1beta1.Node{ID: badImage, NodeTemplate: v1beta1.NodeTemplate{PodTemplate: withImage(t, "localhost/kafka:no-such-tag")}},
		v1beta1.Node{ID: noClass, Volumes: []v1beta1.Volume{unborn}},
		v1beta1.Node{ID: badProperty, NodeTemplate: v1beta1.NodeTemplate{Config: v1beta1.Config{"num.io.threads": "abc"}}},
	)

	for _, broken := range []struct {
		id    int32
		words []string // of which one must be in the message
	}{
		{badImage, []string{"no-such-tag"}},
		{noClass, []string{className}},
		{badProperty, []string{"num.io.threads"}},
	} {
		status := o.waitBroker(t, broken.id, 90*time.Second, "reported as broken", func(status v1beta1.NodeStatus) bool {
			healthy := healthOf(status)
			return healthy.Status == metav1.ConditionFalse && slices.ContainsFunc(broken.words, func(w string) bool { return strings.Contains(healthy.Message, w) })
		})
		healthy := healthOf(status)
		t.Logf("%d: phase %s, %s: %s", broken.id, status.Phase, healthy.Reason, healthy.Message)
		o.waitEvent(t, fmt.Sprintf("broker %d", broken.id), func(e *eventsv1.Event) bool {
			return e.Type == corev1.EventTypeWarning && strings.Contains(e.Note, fmt.Sprint(broken.id)) &&
				slices.ContainsFunc(broken.words, func(w string) bool { return strings.Contains(e.Note, w) })
		})
	}
	kc := o.mustGet(t)
	for _, kind := range []string{v1beta1.ConditionReady, v1beta1.ConditionNodesReady} {
		if conditionOf(kc, kind).Status != metav1.ConditionFalse {
			t.Errorf("the condition %s is %s with three broken brokers", kind, conditionOf(kc, kind).Status)
		}
	}
	for _, id := range []int32{badImage, noClass, badProperty} {
		if _, ok := blocked(kc, id); !ok {
			t.Errorf("status.blockedBy has no entry for broker %d: %+v", id, kc.Status.BlockedBy)
		}
	}
	o.requireSameLives(t, before)

	o.changeNode(t, badImage, func(n *v1beta1.Node) { n.PodTemplate = nil })
	o.changeNode(t, badProperty, func(n *v1beta1.Node) { n.Config["num.io.threads"] = "6" })
	copyDefaultClass(t, className)
	took := o.waitReady(t, patience)
	t.Logf("from the corrections to nine nodes Ready: %s", seconds(took))
	o.waitProperty(t, badProperty, "num.io.threads", "6")
	o.requireSameLives(t, before)
	tr.end(t, o.testCluster)

	// They hold nothing, so they may go at once.
	o.removeBrokers(t, noClass, badProperty)
	took = o.waitReady(t, 2*time.Minute)
	t.Logf("from the removal of two empty brokers to them being gone: %s", seconds(took))
	o.requireGone(t, noClass)
	o.requireGone(t, badProperty)
}

// copyDefaultClass makes a StorageClass of another name that does the same as the default one.
func copyDefaultClass(t *testing.T, name string) {
	t.Helper()
	classes := &storagev1.StorageClassList{}
	if err := kube.List(t.Context(), classes); err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(classes.Items, func(c storagev1.StorageClass) bool {
		return c.Annotations["storageclass.kubernetes.io/is-default-class"] == "true"
	})
	if i < 0 {
		t.Fatal("there is no default StorageClass")
	}
	class := classes.Items[i].DeepCopy()
	class.ObjectMeta = metav1.ObjectMeta{Name: name}
	if err := kube.Create(t.Context(), class); err != nil {
		t.Fatalf("creating StorageClass: %v", err)
	}
	t.Cleanup(func() {
		if err := kube.Delete(context.Background(), class); err != nil {
			t.Errorf("deleting StorageClass: %v", err)
		}
	})
}

// A broker that holds a replica is taken out of the spec: it runs on and says why. Put back, nothing has happened.
// Out again, and its replica moved away by Kafka's own means, it goes, and leaves nothing behind.
func (o *orders) brokerIsDrainedAndRemoved(t *testing.T) {
	const leaving, topic = int32(103), "on-leaving-broker"
	createTopic(t, o.kafka, topic, []int32{leaving, 100, 101})
	before := o.lives(t)
	tr := o.startTraffic(t, topic)
	o.removeBrokers(t, leaving)
	o.waitDraining(t, leaving)
	holds(t, 5*time.Second, "that the broker stays", o.isDraining(leaving))
	if why, ok := blocked(o.mustGet(t), leaving); ok {
		t.Log(describeBlocked(why))
	} else {
		t.Errorf("status.blockedBy does not say why broker %d stays: %+v", leaving, o.mustGet(t).Status.BlockedBy)
	}
	o.requireSameLives(t, before)

	o.addBrokers(t, []int32{leaving})
	o.waitReady(t, time.Minute)
	o.requireSameLives(t, before)

	o.removeBrokers(t, leaving)
	o.waitDraining(t, leaving)
	var move kadm.AlterPartitionAssignmentsReq
	move.Assign(topic, 0, []int32{102, 100, 101})
	if _, err := kadm.NewClient(o.kafka).AlterPartitionAssignments(t.Context(), move); err != nil {
		t.Fatalf("reassigning: %v", err)
	}
	took := waitFor(t, 2*time.Minute, "the broker to be gone", func(ctx context.Context) (string, bool) {
		kc, err := o.get(ctx)
		if err != nil {
			return err.Error(), false
		}
		status := brokerStatus(kc, leaving)
		return fmt.Sprintf("phase %q; %s", status.Phase, describe(kc)), status.Phase == ""
	})
	t.Logf("from the reassignment to the broker being gone: %s", seconds(took))
	o.requireGone(t, leaving)
	o.requireSameLives(t, before, leaving)
	tr.end(t, o.testCluster)
}

func (o *orders) waitDraining(t *testing.T, id int32) {
	t.Helper()
	o.waitBroker(t, id, 30*time.Second, "draining", func(status v1beta1.NodeStatus) bool { return status.Phase == v1beta1.NodeDraining })
}
