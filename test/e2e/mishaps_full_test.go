//go:build e2e && full

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

// veteran is a cluster that goes through a lot. Its ledger has partitions with a single
// replica, so that it misses records if any disk is not found again.
type veteran struct{ *testCluster }

// TestMishaps does to a cluster what people do by mistake, while it is used.
func TestMishaps(t *testing.T) {
	tell(t, func(t *testing.T) series {
		kc := oldVersion(newCluster("veteran", newNamespace(t), []int32{0}, ordersBrokers))
		kc.Spec.NodeGroups[1].Volumes = []v1beta1.Volume{volume(dataVolume, "128Mi"), volume(extraVolume, "128Mi")}
		kc.Spec.NodeGroups[1].MetadataVolume = dataVolume
		kc.Spec.MetadataVersion = "4.1"
		v := &veteran{startBusy(t, kc, 12, 1)}
		if level := metadataVersion(t, v.dial(t)); level != kafka.MetadataVersionOf("4.1") {
			t.Errorf("metadata.version is %d, and the cluster was created with spec.metadataVersion 4.1", level)
		}
		return v.series(
			story{"UpgradeIsTakenBack", v.upgradeIsTakenBack},
			story{"UpgradeIsInterrupted", v.upgradeIsInterrupted},
			story{"ValueIsRefused", v.valueIsRefused},
			story{"ClusterIsCreatedAgain", v.clusterIsCreatedAgain},
		)
	})
}

// TestDeletions deletes the Pods and PVCs of a controller and a broker, and all other objects. It needs three controllers: without the
// only one, brokers are fenced while they look for the next.
func TestDeletions(t *testing.T) {
	victims := []int32{0, 100}
	tell(t, func(t *testing.T) series {
		kc := newCluster("victim", newNamespace(t), []int32{0, 1, 2}, ordersBrokers)
		kc.Spec.PodTemplate = withGracePeriod(time.Minute) // a broker without controllers would take five minutes to stop
		v := &veteran{startBusy(t, kc, 12, 1)}
		return v.series(
			story{"EverythingIsDeletedOnce", func(t *testing.T) { v.everythingIsDeletedOnce(t, victims) }},
			story{"ClaimsAreDeleted", func(t *testing.T) { v.claimsAreDeleted(t, victims) }},
		).endingWith(v.namespaceIsDeleted)
	})
}

// Kubernetes stops all Pods at once, and takes Koperator's right to Secrets away. No finalizer keeps the namespace.
func (v *veteran) namespaceIsDeleted(t *testing.T) {
	v.serve(t, "last")
	namespace := &corev1.Namespace{}
	namespace.Name = v.namespace
	if err := kube.Delete(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	took := waitFor(t, 12*time.Minute, "the namespace to be gone", func(ctx context.Context) (string, bool) {
		err := kube.Get(ctx, client.ObjectKeyFromObject(namespace), namespace)
		return fmt.Sprint(namespace.Status.Phase, err), apierrors.IsNotFound(err)
	})
	t.Logf("the namespace was gone after %s", seconds(took))
}

// Kafka goes up and back down under traffic, with nothing but the delay to keep the way back open.
func (v *veteran) upgradeIsTakenBack(t *testing.T) {
	cu, old := v.serve(t, "taken-back"), releaseOf(settings.oldVersion)
	before := v.mustGet(t).Spec
	v.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.MetadataVersion, spec.MetadataVersionDelay = "", &metav1.Duration{}
	})
	waitFor(t, patience, "metadata.version to be that of "+old, func(context.Context) (string, bool) {
		return v.mustGet(t).Status.MetadataVersion, v.mustGet(t).Status.MetadataVersion == old
	})
	runs := func(version, image string) {
		began := time.Now()
		v.change(t, func(spec *v1beta1.KafkaClusterSpec) {
			spec.Version, spec.Image, spec.MetadataVersionDelay = version, image, nil
		})
		cu.waitWritable(t, 10*time.Minute, "all nodes to run "+version, func(ctx context.Context) (string, bool) {
			seen, isReady := v.isReady(ctx)
			return seen, isReady && v.mustGet(t).Status.Summary.Version == version
		})
		logSpeed(t, "from the edit to Kafka %s on all nodes: %s", version, seconds(time.Since(began)))
	}
	runs(settings.version, settings.image)
	v.waitMessage(t, patience, "you can go back to Kafka "+old)
	t.Log(mustKubectl(t, "get", "kc", "--namespace="+v.namespace))
	runs(before.Version, before.Image)
	for id, pod := range v.podList(t) {
		if pod.Spec.Containers[0].Image != before.Image {
			t.Errorf("node %d runs %s", id, pod.Spec.Containers[0].Image)
		}
	}
	v.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.MetadataVersionDelay = &metav1.Duration{} })
	cu.leave(t)
}

// Kafka is upgraded, and broker-manager dies when half of the nodes have the new version. Each node restarts once all the same.
// metadata.version stays as it is until the spec lets it go, because that cannot be undone.
func (v *veteran) upgradeIsInterrupted(t *testing.T) {
	cu, watch := v.serve(t, "upgrade"), v.observe(t)
	old, current := releaseOf(settings.oldVersion), releaseOf(settings.version)
	v.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.Version, spec.Image, spec.MetadataVersion = settings.version, settings.image, old
	})
	waitFor(t, 10*time.Minute, "half of the nodes to be upgraded", func(context.Context) (string, bool) {
		down, _, _, _ := watch.story()
		return fmt.Sprintf("%v went down", down), len(down) > 2
	})
	manager, err := managerPod(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	killProcess(t, manager, managerName, managerName)
	took := v.waitReady(t, 10*time.Minute)
	logSpeed(t, "from the death of broker-manager to the end of the upgrade: %s; %v", seconds(took), watch)
	if down, _, _, _ := watch.story(); !slices.Equal(slices.Sorted(slices.Values(down)), []int32{0, 100, 101, 102}) {
		t.Errorf("nodes went down in the order %v; wanted each of them once", down)
	}
	isAt := func(release string) look {
		return func(context.Context) (string, bool) {
			level := metadataVersion(t, cu.kafka)
			return fmt.Sprint(level), level == kafka.MetadataVersionOf(release)
		}
	}
	waitFor(t, time.Minute, "metadata.version to be that of the spec", isAt(old))
	holds(t, 10*time.Second, "that the spec holds it back", isAt(old))

	before := v.lives(t)
	v.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.MetadataVersion, spec.MetadataVersionDelay = "", &metav1.Duration{}
	})
	waitFor(t, time.Minute, "metadata.version to be that of Kafka "+current, isAt(current))
	v.requireSameLives(t, before)
	cu.leave(t)
}

// Kafka refuses a value that only it knows to be wrong, and would not start with it. A broker that is evicted meanwhile comes back.
func (v *veteran) valueIsRefused(t *testing.T) {
	const key = "max.connections.per.ip"
	v.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Config[key] = "0" })
	defer v.change(t, func(spec *v1beta1.KafkaClusterSpec) { delete(spec.Config, key) })
	v.waitMessage(t, time.Minute, key)
	pod := v.pod(t, ordersBrokers[0])
	if err := kube.Delete(t.Context(), pod); err != nil {
		t.Fatal(err)
	}
	v.waitBack(t, pod, 2*time.Minute)
}

// releaseOf is 4.4 for 4.4.0.
func releaseOf(version string) string { return version[:strings.LastIndex(version, ".")] }

// metadataVersion is the level of metadata.version that Kafka works with.
func metadataVersion(t *testing.T, cl *kgo.Client) int16 {
	t.Helper()
	request := kmsg.NewPtrApiVersionsRequest()
	request.ClientSoftwareName, request.ClientSoftwareVersion = "koperator-e2e", "1"
	for _, feature := range ask[*kmsg.ApiVersionsResponse](t, cl, request).FinalizedFeatures {
		if feature.Name == "metadata.version" {
			return feature.MaxVersionLevel
		}
	}
	t.Fatal("Kafka does not say its metadata.version")
	return 0
}

// Somebody deletes everything that Koperator has made for the cluster, one object after the other. It all comes back, and Pods last:
// they start with what has come back.
func (v *veteran) everythingIsDeletedOnce(t *testing.T, victims []int32) {
	cu := v.serve(t, "deletions")
	cu.restartOne(t, ordersBrokers[0]) // which needs the Lease
	claims := v.claims(t)
	objects := slices.DeleteFunc(v.created(t), func(obj client.Object) bool {
		_, isPod := obj.(*corev1.Pod)
		node, _ := idOf(obj)
		return isPod && !slices.Contains(victims, node)
	})
	for _, obj := range objects {
		if err := kube.Delete(t.Context(), obj); err != nil {
			t.Fatal(err)
		}
		switch obj.(type) {
		case *coordinationv1.Lease: // it comes back with the next disruption
		case *corev1.Secret: // they all come back when a new Pod needs one
		case *corev1.Pod:
			v.waitBack(t, obj, 3*time.Minute)
			v.waitReady(t, 3*time.Minute)
			cu.waitInSync(t)
		default:
			v.waitBack(t, obj, time.Minute)
		}
	}
	t.Logf("%d objects were deleted; the longest wait of a record was %s", len(objects), seconds(cu.takeWorst(t)))
	for _, obj := range objects {
		if _, isSecret := obj.(*corev1.Secret); isSecret {
			v.waitBack(t, obj, time.Minute)
		}
	}
	restartPrograms(t, managerName) // which now depends on the restored CA
	if now := v.claims(t); !maps.Equal(now, claims) {
		t.Errorf("the PVCs were %v and are %v now", claims, now)
	}
	cu.leave(t)
}

// One victim after the other loses its PVC, and then the Pod that uses it. No replicated record is lost.
func (v *veteran) claimsAreDeleted(t *testing.T, victims []int32) {
	v.ledger = nil // it has one replica, which is given up
	cu, id := v.serve(t, "claims"), v.mustGet(t).Status.ClusterID
	claims := &corev1.PersistentVolumeClaimList{}
	if err := kube.List(t.Context(), claims, v.inNamespace(), v.ours()); err != nil {
		t.Fatal(err)
	}
	for i := range claims.Items {
		node, _ := idOf(&claims.Items[i])
		if !slices.Contains(victims, node) {
			continue
		}
		before, pod := v.lives(t), v.pod(t, node)
		if err := errors.Join(kube.Delete(t.Context(), &claims.Items[i]), kube.Delete(t.Context(), pod)); err != nil {
			t.Fatal(err)
		}
		if slices.Contains(ordersBrokers, node) {
			v.abandonOnlyReplicas(t, node)
		}
		v.waitBack(t, &claims.Items[i], patience)
		v.waitBack(t, pod, patience)
		v.waitReady(t, patience)
		v.waitCondition(t, v1beta1.ConditionReplicasInSync, patience) // the status alone must tell when the next one may go
		v.requireSameLives(t, before, node)
	}
	v.requireSameCluster(t, id)
	cu.leave(t)
}

// abandonOnlyReplicas follows the status's advice for a broker that waits, because its retained volume has the only copy of a partition.
func (v *veteran) abandonOnlyReplicas(t *testing.T, id int32) {
	t.Helper()
	configMap := fmt.Sprint(v.name, "-", id)
	waitFor(t, patience, "the status to say how to start without the data", func(context.Context) (string, bool) {
		waits := fmt.Sprint(v.mustGet(t).Status.BlockedBy)
		return waits, strings.Contains(waits, "delete the ConfigMap "+configMap)
	})
	mustKubectl(t, "delete", "configmap", configMap, "--namespace="+v.namespace)
}

// created are all objects of the cluster but the claims.
func (v *veteran) created(t *testing.T) []client.Object {
	t.Helper()
	var objects []client.Object
	for _, list := range []client.ObjectList{
		&coordinationv1.LeaseList{}, &policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{}, &corev1.ServiceAccountList{},
		&corev1.ServiceList{}, &corev1.SecretList{}, &corev1.ConfigMapList{}, &corev1.PodList{},
	} {
		if err := kube.List(t.Context(), list, v.inNamespace(), v.ours()); err != nil {
			t.Fatal(err)
		}
		_ = meta.EachListItem(list, func(item runtime.Object) error {
			objects = append(objects, item.(client.Object))
			return nil
		})
		if meta.LenList(list) == 0 {
			t.Errorf("the cluster has nothing in a %T", list)
		}
	}
	return objects
}

// waitBack waits until there is another object in the place of one that was deleted.
func (v *veteran) waitBack(t *testing.T, obj client.Object, patience time.Duration) {
	t.Helper()
	took := waitFor(t, patience, fmt.Sprintf("%T %s to be back", obj, obj.GetName()), func(ctx context.Context) (string, bool) {
		now := obj.DeepCopyObject().(client.Object)
		if err := kube.Get(ctx, client.ObjectKeyFromObject(obj), now); err != nil {
			return err.Error(), false
		}
		pod, isPod := now.(*corev1.Pod)
		return "", now.GetUID() != obj.GetUID() && (!isPod || podIsReady(pod))
	})
	t.Logf("%T %s was back after %s", obj, obj.GetName(), seconds(took))
}

// The cluster is deleted and created again, first from a manifest in another order, and then from one that lacks a broker. Nobody
// misses a record, not even one that only the missing broker has, and clients go on by themselves.
func (v *veteran) clusterIsCreatedAgain(t *testing.T) {
	cu, id := v.serve(t, "again"), v.mustGet(t).Status.ClusterID
	cu.inspector.stop() // all replicas are about to stop
	v.createAgain(t, func(spec *v1beta1.KafkaClusterSpec) {
		slices.Reverse(spec.NodeGroups)
		for i := range spec.NodeGroups {
			slices.Reverse(spec.NodeGroups[i].Volumes)
			slices.Reverse(spec.NodeGroups[i].IDs)
		}
	})
	took := v.waitReady(t, 5*time.Minute)
	logSpeed(t, "from a manifest in another order to Ready: %s", seconds(took))
	v.requireSameCluster(t, id)

	const missing = 102
	v.createAgain(t, func(spec *v1beta1.KafkaClusterSpec) {
		for i := range spec.NodeGroups {
			spec.NodeGroups[i].IDs = slices.DeleteFunc(spec.NodeGroups[i].IDs, func(id int32) bool { return id == missing })
		}
	})
	waitFor(t, 5*time.Minute, "the broker that the manifest lacks", v.isDraining(missing))
	v.requireSameCluster(t, id)
	waitInSync(t, cu.kafka, "__consumer_offsets")
	cu.waitInSync(t)
	cu.inspector = inspect(t.Context(), cu.kafka)
	v.addBrokers(t, []int32{missing})
	v.waitReady(t, patience) // a third broker raises default replication factors, which restarts the brokers
	cu.leave(t)
}

func (v *veteran) requireSameCluster(t *testing.T, id string) {
	t.Helper()
	if now := kafkaClusterID(t, v.dial(t)); now != id {
		t.Errorf("the cluster id was %s and is %s", id, now)
	}
	v.ledger.verify(t, v.testCluster)
}

// createAgain deletes the KafkaCluster, and creates it from a manifest that has changed.
func (v *veteran) createAgain(t *testing.T, change func(*v1beta1.KafkaClusterSpec)) {
	t.Helper()
	old := v.mustGet(t)
	claims := v.claims(t)
	if err := kube.Delete(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	waitFor(t, 3*time.Minute, "the KafkaCluster and its Pods to be gone", func(ctx context.Context) (string, bool) {
		_, err := v.get(ctx)
		pods := sorted(v.podList(t))
		return fmt.Sprintf("Pods %v; KafkaCluster: %v", pods, err), apierrors.IsNotFound(err) && len(pods) == 0
	})
	if left := v.claims(t); !slices.Equal(sorted(left), sorted(claims)) {
		t.Fatalf("the claims were %v and are %v", sorted(claims), sorted(left))
	}
	next := &v1beta1.KafkaCluster{Spec: *old.Spec.DeepCopy()}
	next.Name, next.Namespace = v.name, v.namespace
	change(&next.Spec)
	create(t, next)
}
