//go:build e2e && full

package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/jmxexporter"
)

var platformNodes = []int32{100, 101, 102}

// platform is a cluster under the policies in testdata/platforms.
type platform struct {
	*testCluster
	// userIDs are the assigned user IDs, by namespace.
	userIDs map[string]int64
	// stranger is a Pod in a namespace without policies.
	stranger *corev1.Pod
	user     *v1beta1.KafkaUser
	began    time.Time
}

// TestPlatforms runs the operator and the OpenShift sample under the policies of several platforms at once. It reinstalls the operator,
// so it runs alone.
func TestPlatforms(t *testing.T) {
	needLocalCluster(t)
	t.Cleanup(func() { succeed(t, installPrograms()) })
	runKubectl(t, "apply", "-f", platformFiles+"policies.yaml")
	t.Cleanup(func() { runKubectl(t, "delete", "-f", platformFiles+"policies.yaml") })
	namespace := newNamespace(t)
	succeed(t, kube.Delete(t.Context(), lockedDown(namespace))) // it has an exception for the tests
	runKubectl(t, "delete", "-n", managerNamespace, "--all", "--cascade=foreground", "deployments")
	runKubectl(t, "delete", "-n", managerNamespace, "--all", "leases,secrets,configmaps")

	p := &platform{stranger: newStranger(t, nil), userIDs: map[string]int64{}, began: time.Now()}
	for _, name := range []string{managerNamespace, namespace} {
		p.userIDs[name] = enforcePolicies(t, name, p.stranger)
	}
	runKubectl(t, "apply", "-k", platformFiles)
	for program := range programs() {
		waitFor(t, patience, program, leads(program))
	}
	p.testCluster = start(t, platformSpec(t, namespace))
	startRouter(t, namespace)
	p.addTopicAndUser(t)

	t.Run("RolesAggregate", p.rolesAggregate)
	t.Run("OwnerReferencesNeedPermission", p.ownerReferencesNeedPermission)
	t.Run("MetricsAreServed", p.metricsAreServed)
	t.Run("RestartsOnceAndKeepsRecords", p.restartsOnceAndKeepsRecords)
	t.Run("PodsRunAsAdmitted", p.podsRunAsAdmitted)
	t.Run("NothingIsWritten", p.nothingIsWritten)
	t.Run("NothingWasRefusedOrRepeated", p.nothingWasRefusedOrRepeated)
}

// platformSpec shrinks the sample to three combined nodes. It requests less CPU than admission grants, and leaves Kafka's image and
// all other resources to the defaults.
func platformSpec(t *testing.T, namespace string) *v1beta1.KafkaCluster {
	kc := &v1beta1.KafkaCluster{}
	succeed(t, yaml.UnmarshalStrict(readSample(t, "openshift.yaml"), kc))
	kc.ObjectMeta = ofTeam(namespace, kc.Name)
	kc.Spec.Version = settings.version
	kc.Spec.NodeGroups = []v1beta1.NodeGroup{{
		Name: "nodes", Roles: []v1beta1.Role{v1beta1.RoleController, v1beta1.RoleBroker}, IDs: platformNodes, Volumes: []v1beta1.Volume{volume(dataVolume, "256Mi")},
	}}
	kc.Spec.NodeGroups[0].PodTemplate = withGracePeriod(time.Minute) // when the cluster is deleted, the last node may wait five minutes for a quorum
	kc.Spec.JVM = &v1beta1.JVM{Options: smallNode().JVM.Options}
	kc.Spec.Resources = &corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m")}}
	kc.Spec.Envoy = &v1beta1.Envoy{Image: settings.envoyImage}
	kc.Spec.Metrics = &v1beta1.Metrics{}
	kc.Spec.RackAwareness = &v1beta1.RackAwareness{}
	kc.Spec.CommonMetadata = &v1beta1.Metadata{Labels: map[string]v1beta1.LabelValue{"team": "data"}}
	kc.Spec.NetworkPolicies = &v1beta1.NetworkPolicies{Egress: true}
	return kc
}

func (p *platform) addTopicAndUser(t *testing.T) {
	topic := &v1beta1.KafkaTopic{ObjectMeta: ofTeam(p.namespace, "orders")}
	topic.Spec.ClusterRef.Name = p.name
	p.user = &v1beta1.KafkaUser{ObjectMeta: ofTeam(p.namespace, "shop"), Spec: v1beta1.KafkaUserSpec{
		ClusterRef:     v1beta1.NamespacedClusterReference{Name: p.name},
		Authentication: &v1beta1.UserAuthentication{Type: v1beta1.AuthenticationTLS, Listener: "routes"},
		Produce:        []v1beta1.TopicPattern{"orders"},
		Consume:        []v1beta1.Consumption{{Topics: []v1beta1.TopicPattern{"orders"}, Group: "shop"}},
	}}
	succeed(t, kube.Create(t.Context(), topic))
	succeed(t, kube.Create(t.Context(), p.user))
	waitTopic(t, topic, patience)
	waitUser(t, p.user)
}

// bind gives a ClusterRole to a user in the cluster's namespace.
func (p *platform) bind(t *testing.T, role, user string) {
	succeed(t, kube.Create(t.Context(), &rbacv1.RoleBinding{
		ObjectMeta: ofTeam(p.namespace, user), RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: role}, Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: user}},
	}))
	waitFor(t, patience, user+" to read KafkaClusters", func(ctx context.Context) (string, bool) {
		_, err := kubectl(ctx, "get", "kafkaclusters", "-n", p.namespace, "--as="+user)
		return fmt.Sprint(err), err == nil
	})
}

func (p *platform) rolesAggregate(t *testing.T) {
	all := []string{"kafkatopics", "kafkausers", "kafkaclusters", "kafkaadjustments", "cruisecontroloperations"}
	for role, writable := range map[string][]string{"view": nil, "edit": all[:2], "admin": all[:2], "koperator-admin": all} {
		p.bind(t, role, role)
		runKubectl(t, "get", strings.Join(all, ","), "-n", p.namespace, "--as="+role)
		for _, kind := range all {
			answer, err := kubectl(t.Context(), "auth", "can-i", "create", kind, "-n", p.namespace, "--as="+role)
			if (err == nil) != slices.Contains(writable, kind) {
				t.Errorf("can %s create %s? %s", role, kind, answer)
			}
		}
	}
}

func (p *platform) ownerReferencesNeedPermission(t *testing.T) {
	p.bind(t, "edit", "developer")
	_, err := kubectl(t.Context(), "create", "--dry-run=server", "-f", platformFiles+"owned.yaml", "-n", p.namespace, "--as=developer")
	if !strings.Contains(fmt.Sprint(err), "cannot set blockOwnerDeletion") {
		t.Errorf("OwnerReferencesPermissionEnforcement is not in force: %v", err)
	}
}

func (p *platform) metricsAreServed(t *testing.T) {
	secret := &corev1.Secret{}
	succeed(t, kube.Get(t.Context(), client.ObjectKey{Namespace: p.namespace, Name: p.name + "-jmx-exporter"}, secret))
	config := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: secret.Name}
	config.RootCAs.AppendCertsFromPEM(secret.Data["ca.crt"])
	waitFor(t, patience, "metrics", func(ctx context.Context) (string, bool) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+podAddress(p.pod(t, 100), jmxexporter.Port)+"/metrics", nil)
		succeed(t, err)
		request.SetBasicAuth(string(secret.Data["username"]), string(secret.Data["password"]))
		status, err := send(processOf(t, p.stranger), config, request)
		return fmt.Sprint(status, err), status == http.StatusOK
	})
}

func (p *platform) restartsOnceAndKeepsRecords(t *testing.T) {
	producer := dialAs(t, p.user)
	for _, id := range platformNodes {
		waitFor(t, patience, fmt.Sprint("the Route of broker ", id), func(ctx context.Context) (string, bool) {
			_, err := producer.Broker(int(id)).Request(ctx, kmsg.NewPtrApiVersionsRequest())
			return fmt.Sprint(err), err == nil
		})
	}
	waitFor(t, patience, "a record to be written", func(ctx context.Context) (string, bool) {
		err := producer.ProduceSync(ctx, &kgo.Record{Topic: "orders"}).FirstErr()
		return fmt.Sprint(err), err == nil
	})
	before := p.lives(t)
	runKubectl(t, "annotate", "pods", "-n", p.namespace, "-l", v1beta1.LabelNodeID, v1beta1.AnnotationRestart+"=true")
	waitFor(t, patienceOfStart, "all nodes to restart", func(ctx context.Context) (string, bool) {
		pods := p.podList(t)
		seen, ready := p.isReady(ctx)
		return seen, ready && !slices.ContainsFunc(platformNodes, func(id int32) bool {
			return pods[id] == nil || pods[id].UID == before[id].pod || !podIsReady(pods[id])
		})
	})
	consumer := dialAs(t, p.user, kgo.ConsumeTopics("orders"))
	waitFor(t, patience, "the record to be read", func(ctx context.Context) (string, bool) {
		fetched := consumer.PollFetches(ctx)
		return fmt.Sprint(fetched.Err()), fetched.NumRecords() > 0
	})
}

func (p *platform) podsRunAsAdmitted(t *testing.T) {
	if warning := conditionOf(p.mustGet(t), v1beta1.ConditionSpecAccepted).Message; strings.Count(warning, "300m") != 1 {
		t.Errorf("want one warning about the raised CPU request, got %q", warning)
	}
	for namespace, user := range p.userIDs {
		pods := &corev1.PodList{}
		succeed(t, kube.List(t.Context(), pods, client.InNamespace(namespace)))
		for i := range pods.Items {
			pod := &pods.Items[i]
			process, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", processOf(t, pod)))
			succeed(t, err)
			if !strings.Contains(string(process), fmt.Sprint("Uid:\t", user)) || !hasRaisedCPU(&pod.Spec) {
				t.Errorf("Pod %s does not run as user %d with a raised CPU request", pod.Name, user)
			}
		}
	}
}

// writesSince lists the operator's attempts to change objects, except dry runs and leader election.
func writesSince(t *testing.T, since time.Time) []auditEvent {
	events, err := auditEvents(since)
	succeed(t, err)
	return slices.DeleteFunc(events, func(e auditEvent) bool {
		isElection := e.ObjectRef.Resource == "leases" && e.ObjectRef.Namespace == managerNamespace
		return slices.Contains([]string{"get", "list", "watch"}, e.Verb) || strings.Contains(e.RequestURI, "dryRun=") || isElection
	})
}

func (p *platform) nothingIsWritten(t *testing.T) {
	const settled = 20 * time.Second
	waitFor(t, 2*time.Minute, "the restart's last writes", func(context.Context) (string, bool) {
		time.Sleep(time.Second) // the audit log is long
		writes := writesSince(t, time.Now().Add(-settled))
		return fmt.Sprint(len(writes), " recent writes"), len(writes) == 0
	})
	lives, begin := p.lives(t), time.Now()
	holds(t, longerThanAnyInterval, "Ready", p.isReady)
	for _, write := range writesSince(t, begin) {
		t.Errorf("unexpected write: %v", write)
	}
	p.requireSameLives(t, lives)
	if blocked := p.mustGet(t).Status.BlockedBy; len(blocked) > 0 {
		t.Errorf("the cluster is blocked: %s", describeBlocked(blocked[0]))
	}
}

func (p *platform) nothingWasRefusedOrRepeated(t *testing.T) {
	requests, err := auditEvents(p.began)
	succeed(t, err)
	for _, request := range requests {
		code := request.ResponseStatus.Code
		if code == http.StatusForbidden || code == http.StatusUnprocessableEntity || request.ObjectRef.Subresource == "resize" {
			t.Errorf("the operator conflicts with admission: %v", request)
		}
	}
	created := 0
	for _, write := range writesSince(t, p.began) {
		if write.ObjectRef.Resource == "pods" && write.ObjectRef.Subresource == "" && write.ResponseStatus.Code == http.StatusCreated {
			created++
		}
	}
	if want := 2 * len(platformNodes); created != want {
		t.Errorf("the operator created %d Pods, want %d for one start and one restart", created, want)
	}
}
