package faults

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

func (w *world) file(name string) string {
	config, _ := get(w, name, &corev1.ConfigMap{})
	return config.Data["server.properties"]
}

func property(file, key string) string {
	for line := range strings.Lines(file) {
		if v, ok := strings.CutPrefix(line, key+"="); ok {
			return strings.TrimSpace(v)
		}
	}
	return ""
}

// All first controllers are replaced, as docs/quorum.md offers. Brokers know only those that they were started with.
func TestBrokersLearnOfNewControllers(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(func(s *v1beta1.KafkaClusterSpec) {
		s.NodeGroups[0].IDs = append(s.NodeGroups[0].IDs, 10, 11, 12)
	})
	for range 4 {
		w.pass()
		w.play()
	}
	w.kafka.Edit(func(s *kafkafake.State) {
		for _, id := range []int32{10, 11, 12} {
			s.Quorum.Observers = append(s.Quorum.Observers, kafka.QuorumReplica{ID: id, DirectoryID: kafkafake.DirectoryID(id)})
		}
	})
	for range 6 {
		w.pass()
		w.play()
	}
	for _, id := range []int32{0, 1, 2} {
		w.edit(drop(id))
	}
	w.roll(25)
	if voters := w.cluster().Status.Quorum.Voters; !slices.Equal(voters, []int32{10, 11, 12}) {
		t.Errorf("the voters are %v:\n%s", voters, w.waits())
	}
	for _, name := range []string{"orders-100", "orders-101", "orders-102"} {
		if known := w.pod(name).Annotations[v1beta1.AnnotationControllers]; !strings.HasSuffix(known, "10,11,12") {
			t.Errorf("%s was started with the controllers %s", name, known)
		}
	}
}

func (w *world) finishClaims() {
	claims := &corev1.PersistentVolumeClaimList{}
	w.must(w.client.List(w, claims))
	for i := range claims.Items {
		if claim := &claims.Items[i]; !claim.DeletionTimestamp.IsZero() {
			used := false
			pods := &corev1.PodList{}
			w.must(w.client.List(w, pods))
			for _, pod := range pods.Items {
				for _, v := range pod.Spec.Volumes {
					used = used || v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == claim.Name
				}
			}
			if !used {
				claim.Finalizers = nil
				w.must(client.IgnoreNotFound(w.client.Update(w, claim)))
			}
		}
	}
}

func (w *world) protectClaims() {
	claims := &corev1.PersistentVolumeClaimList{}
	w.must(w.client.List(w, claims))
	for i := range claims.Items {
		claims.Items[i].Finalizers = []string{"kubernetes.io/pvc-protection"}
		w.must(w.client.Update(w, &claims.Items[i]))
	}
}

// Somebody has deleted the claims of brokers that run: Kubernetes keeps them until their Pods stop. A rollout stops the Pods.
func TestDeletedClaimsHoldTheRollout(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("single-copy", 1, []int32{100}, []int32{101}, []int32{102})
	w.protectClaims()
	claims := &corev1.PersistentVolumeClaimList{}
	w.must(w.client.List(w, claims))
	before := map[string]string{}
	for i := range claims.Items {
		before[claims.Items[i].Name] = string(claims.Items[i].UID)
		w.must(w.client.Delete(w, &claims.Items[i])) // kubectl delete pvc --all
	}
	w.pass()
	t.Log("before the edit:", w.claims())
	w.edit(func(s *v1beta1.KafkaClusterSpec) { s.Config = v1beta1.Config{"num.partitions": "4"} })
	w.roll(60)
	w.must(w.client.List(w, claims))
	for i := range claims.Items {
		if uid := before[claims.Items[i].Name]; uid != string(claims.Items[i].UID) {
			t.Errorf("%s is another, blank disk now", claims.Items[i].Name)
		}
	}
}

// roll plays Kafka along with Pods.
func (w *world) roll(passes int) {
	for range passes {
		w.pass()
		for _, id := range []int32{100, 101, 102} {
			if w.stopping(fmt.Sprintf("orders-%d", id)) {
				w.kafka.Stop(id)
			}
		}
		w.play()
		w.finishClaims()
		w.pass()
		w.play()
		for _, id := range []int32{100, 101, 102} {
			if pod := w.pod(fmt.Sprintf("orders-%d", id)); pod != nil && pod.DeletionTimestamp.IsZero() && pod.Status.Phase == corev1.PodRunning {
				w.kafka.Start(id)
			}
		}
	}
}

// A claim without role labels, as somebody makes who restores one by hand, is kept while Kafka cannot be asked.
func TestClaimWithoutRolesIsKept(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.must(w.client.Create(w, &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{
		Name: "orders-103-a", Namespace: ns,
		Labels: map[string]string{v1beta1.LabelCluster: "orders", v1beta1.LabelNodeID: "103", v1beta1.LabelVolume: "a"},
	}, Spec: corev1.PersistentVolumeClaimSpec{Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("10Gi")}}}}))
	w.kafka.SetDown(true)
	for range 3 {
		w.pass()
	}
	if !w.hasClaim("orders-103-a") {
		t.Errorf("the claim was deleted while nobody could ask Kafka: %v", w.claims())
	}
}

// An id is used again with another role while the broker drains, and that is taken back.
func TestIDInAnotherRoleWaitsForItsData(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("single-copy", 1, []int32{102})
	w.edit(drop(102))
	w.pass()
	w.edit(func(s *v1beta1.KafkaClusterSpec) {
		s.NodeGroups[0].IDs = append(s.NodeGroups[0].IDs, 102)
	})
	for range 3 {
		w.pass()
		w.play()
	}
	t.Log("claims", w.claims())
	// the Pod is evicted, say: repair waits for nothing
	w.must(w.client.Delete(w, w.pod("orders-102")))
	w.play()
	w.kafka.Crash(102)
	for range 3 {
		w.pass()
		w.play()
	}
	t.Logf("roles now: %s", property(w.file("orders-102"), "process.roles"))
	w.edit(drop(102)) // taken back
	for range 6 {
		w.pass()
		w.play()
	}
	if !w.hasClaim("orders-102-a") {
		t.Errorf("the disk with the only copy of single-copy-0 was deleted: %v", w.claims())
	}
}

// A voter is removed and a controller stopped in one pass, on what the quorum was before.
func TestOneDisruptionInAPass(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.ResetCalls()
	w.edit(func(s *v1beta1.KafkaClusterSpec) {
		drop(2)(s)
		s.Config = v1beta1.Config{"num.partitions": "4"}
	})
	w.pass()
	stopped := ""
	for _, name := range []string{"orders-0", "orders-1"} {
		if w.stopping(name) {
			stopped = name
		}
	}
	if isRemoved := slices.ContainsFunc(w.kafka.Changes(), func(c string) bool { return strings.HasPrefix(c, "RemoveVoter") }); isRemoved == (stopped != "") {
		t.Errorf("Kafka was told %v, and %q was stopped: want one of the two steps", w.kafka.Changes(), stopped)
	}
}

type slowAdmin struct {
	kafka.Admin
	onConfig func()
}

func (a slowAdmin) DynamicConfig(ctx context.Context, node int32) (map[string]string, error) {
	if node >= 0 {
		a.onConfig()
		return nil, fmt.Errorf("%w: timeout", kafka.ErrUnreachable)
	}
	return a.Admin.DynamicConfig(ctx, node)
}

// What Kafka said of partitions is as old as everything between: each broker that does not answer costs ten seconds, one
// after the other.
func TestNobodyIsStoppedOnOldFacts(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	begin := w.clock.Now()
	w.ask = func(a kafka.Admin) kafka.Admin {
		return slowAdmin{a, func() {
			w.clock.SetTime(w.clock.Now().Add(10 * time.Second)) // the time limit of one call
			w.kafka.Crash(102)                                   // a follower falls behind, or a disk fails, meanwhile
		}}
	}
	w.edit(func(s *v1beta1.KafkaClusterSpec) {
		s.NodeGroups[1].Config = v1beta1.Config{"log.cleaner.threads": "2", "num.partitions": "4"}
	})
	w.pass()
	for _, id := range []int32{100, 101} {
		if w.stopping(fmt.Sprintf("orders-%d", id)) {
			w.kafka.Stop(id)
			t.Errorf("broker %d stopped on facts that are %s old: %v", id, w.clock.Now().Sub(begin), w.kafka.Violations())
		}
	}
}

func (w *world) holder() string {
	lease, ok := get(w, "orders-disruption", &coordinationv1.Lease{})
	if !ok || lease.Spec.HolderIdentity == nil {
		return ""
	}
	return *lease.Spec.HolderIdentity
}

// A disk of a broker fails in the middle of a rollout.
func TestFailedDiskHoldsUpNobody(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{100, 101, 102})
	w.edit(func(s *v1beta1.KafkaClusterSpec) { s.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"} })
	for i := 0; i < 20 && !strings.Contains(w.file("orders-100"), "num.partitions=4"); i++ {
		w.roll(1)
	}
	fail := func() {
		w.kafka.Edit(func(s *kafkafake.State) {
			for i := range s.Partitions {
				s.Partitions[i].ISR, s.Partitions[i].Offline, s.Partitions[i].Leader = []int32{101, 102}, []int32{100}, 101
			}
		})
	}
	fail()
	for range 30 {
		w.pass()
		w.play()
		w.clock.SetTime(w.clock.Now().Add(time.Minute))
	}
	if w.holder() != "" {
		t.Errorf("after half an hour the grant that FixOfflineReplicas needs is still held by %s, which waits:\n%s", w.holder(), w.waits())
	}
}

// A dead controller is replaced by one with another id, as the docs say, while Cruise Control moves data.
func TestDeadControllerIsReplacedDuringAnOperation(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.pass()
	lease, ok := get(w, "orders-disruption", &coordinationv1.Lease{})
	holder := "orders-add-brokers-1"
	lease.Spec.HolderIdentity = &holder
	if ok {
		w.must(w.client.Update(w, lease))
	} else {
		lease.Name, lease.Namespace, lease.Labels = "orders-disruption", ns, map[string]string{v1beta1.LabelCluster: "orders"}
		w.must(w.client.Create(w, lease))
	}
	w.kafka.ResetCalls()
	w.edit(func(s *v1beta1.KafkaClusterSpec) {
		drop(2)(s)
		s.NodeGroups[0].IDs = append(s.NodeGroups[0].IDs, 3)
	})
	w.kafka.Edit(func(s *kafkafake.State) {
		s.Quorum.Voters[2].CaughtUpAgo = time.Hour
		s.Quorum.Observers = append(s.Quorum.Observers, kafka.QuorumReplica{ID: 3, DirectoryID: kafkafake.DirectoryID(3)})
	})
	for range 10 {
		w.pass()
		w.play()
	}
	if voters := w.cluster().Status.Quorum.Voters; !slices.Equal(voters, []int32{0, 1, 3}) {
		t.Errorf("controller 3 has caught up and 2 is dead, and the voters are %v:\n%s", voters, w.waits())
	}
}

// A broker is removed, and its id used again.
func TestIDUsedAgainIsNotCordoned(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.edit(drop(102))
	w.roll(2)
	w.kafka.Edit(func(s *kafkafake.State) {
		s.Partitions = nil
		s.LogDirs[102] = []kafka.LogDir{{Path: "/var/lib/kafka/a/kafka-logs", Cordoned: true}}
	})
	for range 8 {
		w.pass()
		if w.stopping("orders-102") {
			w.kafka.Stop(102)
		}
		w.play()
		w.finishClaims()
	}
	t.Log(w.kafka.Changes(), w.claims())
	w.edit(func(s *v1beta1.KafkaClusterSpec) {
		s.NodeGroups[1].IDs = append(s.NodeGroups[1].IDs, 102)
	})
	for range 3 {
		w.pass()
		w.play()
	}
	w.kafka.Edit(func(s *kafkafake.State) {
		s.Brokers[102] = kafka.Broker{ID: 102}
		s.LogDirs[102] = []kafka.LogDir{{Path: "/var/lib/kafka/a/kafka-logs", Cordoned: true}}
	})
	for range 5 {
		w.pass()
		w.play()
		w.clock.SetTime(w.clock.Now().Add(11 * time.Minute))
	}
	w.kafka.Edit(func(s *kafkafake.State) {
		if v := s.Configs[102]["cordoned.log.dirs"]; v != "" {
			t.Errorf("the new broker 102 (%s) is cordoned for good: %q", w.waits(), v)
		}
	})
}

// The cache of Nodes lags: a Node that was just added is unknown.
func TestNoForceDeletionOnACacheThatLags(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.must(w.client.Delete(w, w.pod("orders-100")))
	forced := false
	w.cache = interceptor.NewClient(w.client, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if _, ok := list.(*corev1.NodeList); ok {
				return nil
			}
			return c.List(ctx, list, opts...)
		},
		Delete: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
			o := &client.DeleteOptions{}
			o.ApplyOptions(opts)
			forced = forced || o.GracePeriodSeconds != nil && *o.GracePeriodSeconds == 0
			return c.Delete(ctx, obj, opts...)
		},
	})
	w.restart()
	w.pass()
	if forced {
		t.Error("a Pod that is stopping on a healthy Node was deleted by force")
	}
}

// One claim of a broker is left of an old cluster of the same name.
func TestNewClusterStartsBesideAnOldClaim(t *testing.T) {
	w := newWorld(t)
	w.must(w.client.Create(w, &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{
		Name: "orders-102-a", Namespace: ns,
		Labels:      map[string]string{v1beta1.LabelCluster: "orders", v1beta1.LabelNodeID: "102", v1beta1.LabelVolume: "a", v1beta1.LabelBroker: "true"},
		Annotations: map[string]string{v1beta1.AnnotationClusterID: "oldoldoldoldoldoldoldo", v1beta1.AnnotationQuorumEstablished: "true"},
	}, Spec: corev1.PersistentVolumeClaimSpec{Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("10Gi")}}}}))
	w.create(orders(3, 3))
	for range 4 {
		w.pass()
		w.play()
	}
	for _, id := range []int{0, 1, 2} {
		env := ""
		pod := w.pod(fmt.Sprintf("orders-%d", id))
		for _, e := range pod.Spec.Containers[0].Env {
			if e.Name == "INITIAL_CONTROLLERS" {
				env = testenv.ValueOf(e, pod)
			}
		}
		if env == "" {
			t.Errorf("controller %d is formatted without voters, so that no quorum can form", id)
		}
	}
	for _, c := range w.cluster().Status.Conditions {
		t.Logf("%s=%s %s: %s", c.Type, c.Status, c.Reason, c.Message)
	}
	t.Log(w.waits())
}

// The cluster is made again over its retained disks with other ids of controllers.
func TestRecreatedWithOtherControllers(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.recreate(func(kc *v1beta1.KafkaCluster) {
		kc.Spec.NodeGroups[0].IDs = []int32{10, 11, 12}
	})
	w.kafka.Edit(func(s *kafkafake.State) { s.Quorum.Leader = -1 })
	for range 8 {
		w.pass()
		w.play()
	}
	if w.pod("orders-0") == nil || w.pod("orders-1") == nil || w.pod("orders-2") == nil {
		t.Errorf("the old voters never run, the new ones are no voters; what is told:\n%s", w.waits())
	}
}

func (w *world) recreate(change func(*v1beta1.KafkaCluster)) {
	w.Helper()
	w.must(w.client.Delete(w, w.cluster()))
	for range 6 {
		w.pass()
		w.play()
	}
	if _, ok := get(w, "orders", &v1beta1.KafkaCluster{}); ok {
		w.Fatal("it does not go")
	}
	// the garbage collector
	configs := &corev1.ConfigMapList{}
	w.must(w.client.List(w, configs))
	for i := range configs.Items {
		w.must(w.client.Delete(w, &configs.Items[i]))
	}
	kc := orders(3, 3)
	change(kc)
	w.must(w.client.Create(w, kc))
	w.restart()
}

// The cluster is made again, and metadataVolume names another volume.
func TestRecreatedWithAnotherMetadataVolume(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(func(s *v1beta1.KafkaClusterSpec) {
		s.NodeGroups[1].MetadataVolume = "a"
		s.NodeGroups[1].Volumes = append(s.NodeGroups[1].Volumes, volumeOf("b", "10Gi"))
	})
	w.roll(20)
	was := property(w.file("orders-100"), "metadata.log.dir")
	w.recreate(func(kc *v1beta1.KafkaCluster) {
		kc.Spec.NodeGroups[1].MetadataVolume = "b"
		kc.Spec.NodeGroups[1].Volumes = []v1beta1.Volume{volumeOf("b", "10Gi"), volumeOf("a", "10Gi")}
	})
	for range 4 {
		w.pass()
		w.play()
	}
	if is := property(w.file("orders-100"), "metadata.log.dir"); is != was {
		t.Errorf("the metadata log is in %s, and Kafka is told %s: it does not start", was, is)
	}
}

// A broker drains, and its ConfigMap is lost.
func TestDrainingBrokerComesBackWithoutItsConfigMap(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("single-copy", 1, []int32{102})
	w.edit(drop(102))
	w.pass()
	config, _ := get(w, "orders-102", &corev1.ConfigMap{})
	w.must(w.client.Delete(w, config))
	w.must(w.client.Delete(w, w.pod("orders-102")))
	w.kafka.Crash(102)
	w.play()
	for range 5 {
		w.pass()
		w.play()
	}
	if w.pod("orders-102") == nil {
		t.Errorf("the only copy of a partition is down for good; what is told:\n%s", w.waits())
	}
}

// The authority is lost, and the way out of docs/tls.md is taken.
func TestAuthorityIsMadeAgainOnRequest(t *testing.T) {
	w := newWorld(t)
	w.started()
	secret, _ := get(w, "orders-ca", &corev1.Secret{})
	w.must(w.client.Delete(w, secret))
	w.restart()
	w.pass()
	kc := w.cluster()
	kc.Annotations = map[string]string{v1beta1.AnnotationNewAuthority: "yes"}
	w.must(w.client.Update(w, kc))
	pods := &corev1.PodList{}
	w.must(w.client.List(w, pods))
	for i := range pods.Items {
		w.must(w.client.Delete(w, &pods.Items[i]))
	}
	for i := range pods.Items { // they stop one after the other
		w.pass()
		if pod := w.pod(pods.Items[i].Name); pod != nil && !pod.DeletionTimestamp.IsZero() {
			w.playPod(pod)
		}
	}
	for range 5 {
		w.pass()
		w.play()
	}
	if _, ok := get(w, "orders-ca", &corev1.Secret{}); !ok {
		t.Errorf("all Pods were deleted, and there is no authority: %s", w.waits())
	}
}

// The namespace is deleted.
func TestNamespaceGoes(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.protectClaims()
	w.refuse = func(obj runtime.ApplyConfiguration) error { // the API server creates nothing in a namespace that goes
		var name string
		var kind schema.GroupResource
		var exists bool
		switch o := obj.(type) {
		case *corev1ac.PersistentVolumeClaimApplyConfiguration:
			name, kind = *o.Name, schema.GroupResource{Resource: "persistentvolumeclaims"}
			_, exists = get(w, name, &corev1.PersistentVolumeClaim{})
		case *corev1ac.SecretApplyConfiguration:
			name, kind = *o.Name, schema.GroupResource{Resource: "secrets"}
			_, exists = get(w, name, &corev1.Secret{})
		default:
			return nil
		}
		if exists {
			return nil
		}
		return apierrors.NewForbidden(kind, name, errors.New("unable to create new content in namespace shop because it is being terminated"))
	}
	withoutRoleBinding := interceptor.NewClient(w.client, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			if _, isSecret := obj.(*corev1.Secret); isSecret {
				return apierrors.NewForbidden(schema.GroupResource{Resource: "secrets"}, key.Name, errors.New("the RoleBinding is gone"))
			}
			return c.Get(ctx, key, obj, opts...)
		},
	})
	w.r.Client, w.r.Reader = withoutRoleBinding, withoutRoleBinding
	w.must(w.client.Delete(w, w.cluster()))
	for _, list := range []client.ObjectList{&corev1.PodList{}, &corev1.PersistentVolumeClaimList{}, &corev1.SecretList{}} {
		w.must(w.client.List(w, list))
		w.must(eachOf(list, func(o client.Object) error { return w.client.Delete(w, o) }))
	}
	var err error
	for i := range 20 {
		pods := &corev1.PodList{}
		w.must(w.client.List(w, pods))
		if len(pods.Items) > 0 && i > 0 {
			w.playPod(&pods.Items[0]) // one stops after the other
		}
		w.finishClaims()
		if _, err = w.try(); err == nil && w.cluster().Name == "" {
			return
		}
	}
	t.Errorf("the KafkaCluster keeps its finalizer %v, and the namespace stays: %v", w.cluster().Finalizers, err)
}

func eachOf(list client.ObjectList, visit func(client.Object) error) error {
	switch l := list.(type) {
	case *corev1.PodList:
		for i := range l.Items {
			if err := visit(&l.Items[i]); err != nil {
				return err
			}
		}
	case *corev1.PersistentVolumeClaimList:
		for i := range l.Items {
			if err := visit(&l.Items[i]); err != nil {
				return err
			}
		}
	case *corev1.SecretList:
		for i := range l.Items {
			if err := visit(&l.Items[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

// A new admission policy refuses every change of the Pods that run. The rollout that brings them into line goes ahead.
func TestPodThatCannotBeMarkedIsRestarted(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.cache = interceptor.NewClient(w.client, interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			if _, isPod := obj.(*corev1.Pod); isPod {
				return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, obj.GetName(), errors.New("the image is from another registry"))
			}
			return c.Patch(ctx, obj, patch, opts...)
		},
	})
	w.restart()
	w.edit(func(s *v1beta1.KafkaClusterSpec) { s.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"} })
	w.pass()
	if !w.stopping("orders-100") {
		t.Error("no broker is restarted")
	}
}

// Each attempt writes to the Pod, which starts the next pass at once.
func TestRefusedDeletionIsNotRepeatedAtOnce(t *testing.T) {
	w := newWorld(t)
	w.started()
	attempts := 0
	w.cache = interceptor.NewClient(w.client, interceptor.Funcs{
		Delete: func(_ context.Context, _ client.WithWatch, obj client.Object, _ ...client.DeleteOption) error {
			attempts++
			return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, obj.GetName(), errors.New("a policy protects it"))
		},
	})
	w.restart()
	w.edit(func(s *v1beta1.KafkaClusterSpec) { s.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"} })
	for minutes := 1; minutes <= 2; minutes++ {
		for range 5 {
			if _, err := w.try(); !apierrors.IsForbidden(err) {
				t.Fatalf("the pass does not report the refusal: %v", err)
			}
		}
		if attempts != minutes {
			t.Fatalf("%d attempts, want %d", attempts, minutes)
		}
		w.clock.SetTime(w.clock.Now().Add(time.Minute))
	}
}

// A policy refuses the label that lets a Pod be evicted. Each attempt marks the Pod and unmarks it, which starts the next pass at once.
func TestRefusedReleaseIsNotRepeatedAtOnce(t *testing.T) {
	w := newWorld(t)
	w.started()
	attempts := 0
	w.cache = interceptor.NewClient(w.client, interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			if body, _ := patch.Data(obj); strings.Contains(string(body), `"labels"`) {
				attempts++
				return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, obj.GetName(), errors.New("labels must not change"))
			}
			return c.Patch(ctx, obj, patch, opts...)
		},
	})
	w.restart()
	node, _ := getCluster(w, "node-a", &corev1.Node{})
	node.Spec.Unschedulable = true
	w.must(w.client.Update(w, node))
	for minutes := 1; minutes <= 2; minutes++ {
		w.pass()
		before := w.pod("orders-1").ResourceVersion
		for range 5 {
			if _, err := w.try(); !apierrors.IsForbidden(err) {
				t.Fatalf("the pass does not report the refusal: %v", err)
			}
		}
		if after := w.pod("orders-1").ResourceVersion; attempts != minutes || after != before {
			t.Fatalf("%d attempts, want %d; the Pod went from version %s to %s", attempts, minutes, before, after)
		}
		w.clock.SetTime(w.clock.Now().Add(time.Minute))
	}
}

// A policy begins to refuse every change of a Pod that is marked to stop. The mark holds up all restarts, so a person needs the way out.
func TestMarkThatCannotBeTakenOffNamesTheWayOut(t *testing.T) {
	w := newWorld(t)
	w.started()
	pod := w.pod("orders-100")
	pod.Annotations[v1beta1.AnnotationStopping] = "true"
	w.must(w.client.Update(w, pod))
	w.cache = interceptor.NewClient(w.client, interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			if _, isPod := obj.(*corev1.Pod); isPod {
				return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, obj.GetName(), errors.New("the image is not signed"))
			}
			return c.Patch(ctx, obj, patch, opts...)
		},
	})
	w.restart()
	w.pass()
	if said := w.waits(); !strings.Contains(said, "allow changes of Pod orders-100, or delete it") {
		t.Errorf("the status does not say what to do: %s", said)
	}
}

// afterQuorum lets something happen each time that Kafka has described its quorum.
type afterQuorum struct {
	kafka.Admin
	happen func()
}

func (a afterQuorum) Quorum(ctx context.Context) (kafka.Quorum, error) {
	defer a.happen()
	return a.Admin.Quorum(ctx)
}

// Of three voters, either of the two that are down could bring the majority back. Of two, only one can.
func TestDeadVoterIsNotRemovedOnOldFacts(t *testing.T) {
	w := newWorld(t)
	w.started()
	dies := func(id int) { w.kafka.Edit(func(s *kafkafake.State) { s.Quorum.Voters[id].CaughtUpAgo = time.Hour }) }
	dies(2)
	w.edit(drop(2))
	w.ask = func(a kafka.Admin) kafka.Admin { return afterQuorum{a, func() { dies(1) }} }
	w.kafka.ResetCalls()
	if _, _ = w.try(); strings.Contains(fmt.Sprint(w.kafka.Changes()), "RemoveVoter") {
		t.Errorf("a voter is removed although another one has died: %v", w.kafka.Changes())
	}
}
