package balance

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/internal/deployment"
	"koperator.dev/koperator/cruisecontrol/internal/outage"
	"koperator.dev/koperator/cruisecontrol/internal/plan"
	"koperator.dev/koperator/cruisecontrol/internal/session"
	"koperator.dev/koperator/cruisecontrol/internal/traffic"
	"koperator.dev/koperator/internal/apply"
	"koperator.dev/koperator/internal/ccclient"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/disruptionlock"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/podtemplate"
	"koperator.dev/koperator/internal/reconcile"
)

// scope is one pass over one KafkaCluster.
type scope struct {
	*Reconciler
	reconcile.Pass
	kc     *v1beta1.KafkaCluster
	memory *memory
	now    time.Time

	// Read at the start.
	operations []*v1beta1.CruiseControlOperation
	objects    map[string]client.Object
	pods       []*corev1.Pod
	lease      disruptionlock.Grant
	secrets    secrets
	// session is nil while Koperator cannot connect to Kafka.
	session *session.Session
	// processes are the running Cruise Control processes.
	processes session.Processes
	// answer is Cruise Control's last reported state. Its time is zero without a recent response, and unanswered says why.
	answer     ccclient.Snapshot
	unanswered error
	// kafka is nil if Kafka was not asked, or did not answer.
	kafka   *kafka.Cluster
	logDirs map[int32][]kafka.LogDir
	// away maps the brokers that are down or crash-looping to the start of their outage.
	away map[int32]time.Time
	// recovering are those of them that are recovering their logs.
	recovering []int32

	// Derived from it.
	credentials credentials
	rollout     *deployment.Rollout

	// Found out by the steps.
	// missing is what Cruise Control cannot start without.
	missing reconcile.Problem
	// held is why a restart of Cruise Control has to wait.
	held reconcile.Problem
	plan plan.Plan
	// balance is nil unless violated goals start rebalances.
	balance       *plan.Balance
	nextRebalance time.Time
}

// memory is what is known of one cluster between passes.
type memory struct {
	apply       *apply.Applier
	secrets     secrets
	credentials reconcile.Kept[credentials]
	rollout     reconcile.Kept[*deployment.Rollout]
	// seen records that Cruise Control's topics exist.
	seen reconcile.Verified
	// describedAt is when Kafka was last described, and offlineSince when it began to report offline replicas on running brokers.
	describedAt, offlineSince time.Time
	// failed is since when each broker has had offline replicas, also while it restarts.
	failed map[int32]time.Time
	// holdsData tells which brokers and volumes held data.
	holdsData map[string]bool
	shortages plan.Shortages
	// schedule is the state of the rebalance schedule.
	schedule *plan.Schedule
	// unreachableSince is when a running Cruise Control stopped responding.
	unreachableSince time.Time
	// answer is Cruise Control's last successful response.
	answer  ccclient.Snapshot
	sampled sampled
	// goalCheck is the built-in engine's last goal check.
	goalCheck *plan.GoalCheck
	// cordonedSince is when Cruise Control's worker node was first seen cordoned.
	cordonedSince time.Time
}

// secrets are what Cruise Control runs with.
type secrets struct {
	readAt time.Time
	api    *corev1.Secret
	// client holds the certificate that Cruise Control presents to brokers; nil until broker-manager has created it.
	client *corev1.Secret
}

// credentials are what the Secret of the REST API should hold, and a hash of everything that Cruise Control reads from Secrets.
type credentials struct {
	api  map[string][]byte
	hash string
}

const (
	// whileIdle is the resync interval, at which Cruise Control's readiness is checked.
	whileIdle = time.Minute
	// whileWaiting is the polling interval for changes that no watch reports.
	whileWaiting = 10 * time.Second
	// describeEvery is how often Kafka is asked for offline replicas.
	describeEvery = time.Minute
	// secretsKnownFor is how long Secrets are cached.
	secretsKnownFor = time.Minute
	// certificatesGoodFor is the interval between certificate renewal checks.
	certificatesGoodFor = 10 * time.Minute
	// answerFresh is how long Cruise Control's state is cached, and answerGoodFor how long it stays valid if later requests fail.
	answerFresh   = 2 * time.Second
	answerGoodFor = 90 * time.Second
	// answerWithin is the timeout for Cruise Control's state, so that one cluster does not block others.
	answerWithin = 5 * time.Second
)

// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get
// +kubebuilder:rbac:groups="",resources=limitranges,verbs=list
// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch
// +kubebuilder:rbac:groups="",resources=configmaps;services;serviceaccounts,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=cruisecontroloperations,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=coordination.k8s.io,resources=leases,verbs=get;update

// Secrets are read by name and never listed, so no cluster-wide permission is needed. These RBAC permissions are granted in each
// namespace with a KafkaCluster (config/rbac).
// +kubebuilder:rbac:groups="",roleName=koperator-cruisecontrol-manager-secrets,resources=secrets,verbs=get;create;patch;delete

// observe reads everything: Kubernetes first, then Cruise Control, then Kafka. Kafka comes last, so that its answer includes
// whatever the operations have moved.
func (r *Reconciler) observe(ctx context.Context, kc *v1beta1.KafkaCluster) (*scope, error) {
	s := &scope{Reconciler: r, kc: kc, now: r.Clock.Now(), objects: map[string]client.Object{}}
	s.memory = r.memories.Of(nameOf(kc), func() *memory {
		return &memory{apply: apply.New(r.Client, v1beta1.OwnerCruiseControl), seen: reconcile.Verified{}, holdsData: map[string]bool{}}
	})
	if err := s.readObjects(ctx); err != nil {
		return nil, err
	}
	var err error
	if s.operations, err = reconcile.OperationsOf(ctx, r.Client, nameOf(kc)); err != nil {
		return nil, err
	}
	if s.lease, err = disruptionlock.Read(ctx, r.Reader, nameOf(kc)); err != nil {
		return nil, err
	}
	s.Again(whileIdle)
	if deployment.IsManaged(kc) {
		if err := errors.Join(s.readSecrets(ctx), s.planRollout(ctx)); err != nil {
			s.fail(err)
		}
	}
	if s.isBuiltIn() {
		s.connect(ctx)
	} else {
		s.askCruiseControl(ctx)
	}
	s.askKafka(ctx)
	return s, nil
}

func (s *scope) isBuiltIn() bool { return cluster.Engine(s.kc) == v1beta1.EngineBuiltIn }

// connect connects to Kafka alone. No watch reports when broker-manager has issued the certificate for that.
func (s *scope) connect(ctx context.Context) {
	var err error
	switch s.session, err = s.Sessions.For(ctx, s.kc); {
	case apierrors.IsNotFound(err):
		s.Again(whileWaiting)
	case err != nil:
		s.fail(explain(err, s.kc.Namespace))
	}
}

func nameOf(kc *v1beta1.KafkaCluster) types.NamespacedName { return client.ObjectKeyFromObject(kc) }

// fail records a failure that needs user action, for the status.
func (s *scope) fail(err error) {
	s.Failures = append(s.Failures, err)
	s.Again(whileWaiting)
}

// events records Events about the KafkaCluster. related may be nil.
func (s *scope) events(related client.Object) reconcile.Events {
	return reconcile.Events{Recorder: s.Recorder, Regarding: s.kc, Related: related}
}

// readObjects lists Cruise Control's objects. They are shared with the cache and must not be modified.
func (s *scope) readObjects(ctx context.Context) error {
	for _, list := range []client.ObjectList{
		&corev1.PodList{}, &corev1.ServiceList{}, &corev1.ConfigMapList{}, &corev1.ServiceAccountList{}, &appsv1.DeploymentList{},
		&policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{},
	} {
		labels := client.MatchingLabels{v1beta1.LabelCluster: s.kc.Name, v1beta1.LabelComponent: v1beta1.ComponentCruiseControl}
		if err := s.Client.List(ctx, list, client.InNamespace(s.kc.Namespace), labels, client.UnsafeDisableDeepCopy); err != nil {
			return fmt.Errorf("listing %T: %w", list, err)
		}
		err := meta.EachListItem(list, func(item runtime.Object) error {
			obj, _ := item.(client.Object)
			if pod, isPod := obj.(*corev1.Pod); isPod {
				s.pods = append(s.pods, pod)
			} else {
				s.objects[keyOf(obj, obj.GetName())] = obj
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("reading %T: %w", list, err)
		}
	}
	return nil
}

// findDeployment looks past the cache if that has no Deployment. One that has lost a label still runs, and its restart has to wait.
func (s *scope) findDeployment(ctx context.Context) error {
	if live[*appsv1.Deployment](s) != nil {
		return nil
	}
	found, name := &appsv1.Deployment{}, cluster.CruiseControlName(s.kc.Name)
	switch err := s.Reader.Get(ctx, client.ObjectKey{Namespace: s.kc.Namespace, Name: name}, found); {
	case err == nil:
		s.objects[keyOf(found, name)] = found
	case !apierrors.IsNotFound(err):
		return fmt.Errorf("reading deployment %s: %w", name, err)
	}
	return nil
}

func keyOf(kind client.Object, name string) string { return fmt.Sprintf("%T/%s", kind, name) }

// live is Cruise Control's object of this type; nil if there is none.
func live[T client.Object](s *scope) T {
	var kind T
	obj, _ := s.objects[keyOf(kind, cluster.CruiseControlName(s.kc.Name))].(T)
	return obj
}

// readSecrets reads what Cruise Control runs with, and computes what its own Secret should hold.
func (s *scope) readSecrets(ctx context.Context) (err error) {
	s.secrets = s.memory.secrets
	if s.secrets.api == nil || s.secrets.client == nil || s.now.Sub(s.secrets.readAt) >= secretsKnownFor {
		s.secrets = secrets{readAt: s.now}
		if s.secrets.api, err = s.secret(ctx, cluster.CruiseControlAPISecretName(s.kc.Name)); err != nil {
			return err
		}
		if s.secrets.client, err = s.secret(ctx, cluster.CruiseControlClientSecretName(s.kc.Name)); err != nil {
			return err
		}
		s.memory.secrets = s.secrets
	}
	var from reconcile.Versions
	from.Add(s.secrets.api, s.secrets.client)
	now, err := s.ServerClock.Read(ctx, s.now, s.kc.Namespace, s.kc.Spec.CommonMetadata)
	if err != nil {
		return err
	}
	s.credentials, err = s.memory.credentials.Get(fmt.Sprint(from, now.Truncate(certificatesGoodFor)), func() (credentials, error) {
		api, err := deployment.APISecretData(s.kc, dataOf(s.secrets.api), now, rand.Reader)
		return credentials{api, deployment.HashSecrets(dataOf(s.secrets.client), api)}, err
	})
	return err
}

func dataOf(secret *corev1.Secret) map[string][]byte {
	if secret == nil {
		return nil
	}
	return secret.Data
}

// secret reads a Secret; nil if there is none.
func (s *scope) secret(ctx context.Context, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	err := s.Reader.Get(ctx, client.ObjectKey{Namespace: s.kc.Namespace, Name: name}, secret)
	switch {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, explain(fmt.Errorf("reading secret %s: %w", name, err), s.kc.Namespace)
	}
	return secret, nil
}

// explain adds advice to an error about missing RBAC permissions for Secrets.
func explain(err error, namespace string) error {
	if !apierrors.IsForbidden(err) {
		return err
	}
	return reconcile.WithReason(reasonForbidden, fmt.Errorf("cruisecontrol-manager lacks RBAC permissions for Secrets in namespace %s: create a RoleBinding for it there, as in config/namespaces: %w", namespace, err))
}

// planRollout decides what Cruise Control should run from, once its Secrets are known.
func (s *scope) planRollout(ctx context.Context) (err error) {
	if s.credentials.api == nil || s.secrets.client == nil {
		return nil
	}
	if err := s.findDeployment(ctx); err != nil {
		return err
	}
	in := deployment.Input{ConfigMap: live[*corev1.ConfigMap](s), Deployment: live[*appsv1.Deployment](s), Secrets: s.credentials.hash}
	in.JMXExporterImage = s.JMXExporterImage
	var from reconcile.Versions
	from.AddSpec(s.kc)
	from.AddNodes(s.kc) // the capacities of leaving brokers, and of volumes that leave or grow
	from.Add(in.ConfigMap, in.Deployment)
	s.rollout, err = s.memory.rollout.Get(from.String()+" "+in.Secrets+podtemplate.RetryKey(in.Deployment, s.now), func() (*deployment.Rollout, error) {
		namespace, err := apply.ReadNamespace(ctx, s.Reader, s.kc.Namespace)
		if err != nil {
			return nil, err
		}
		in.Namespace = &namespace
		rollout, err := deployment.Plan(s.kc, in)
		if err != nil {
			return nil, reconcile.WithReason(reasonSpec, err)
		}
		return rollout, nil
	})
	return err
}

// isRestartPending reports whether Cruise Control has to restart because of a change.
func (s *scope) isRestartPending() bool { return s.rollout != nil && s.rollout.Reason != "" }

// askCruiseControl connects to Kafka and Cruise Control, and asks Cruise Control for its state.
func (s *scope) askCruiseControl(ctx context.Context) {
	if s.processes, s.unanswered = s.Sessions.Processes(ctx, s.kc); s.unanswered != nil {
		return
	}
	if s.session, s.unanswered = s.Sessions.For(ctx, s.kc); s.unanswered != nil || s.processes.Instance() == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	seen := s.session.Look(ctx, answerFresh, "")
	if s.unanswered = seen.Err; seen.Err == nil {
		s.memory.answer = seen
	}
	if answer := s.memory.answer; answer.Instance == s.processes.Instance() && s.now.Sub(answer.At) <= answerGoodFor {
		s.answer = answer
	}
	if s.memory.unreachableSince = cmp.Or(s.memory.unreachableSince, s.now); !s.answer.At.IsZero() {
		s.memory.unreachableSince = time.Time{}
	}
	s.askForWindows(ctx)
}

// noteOffline times offline replicas. The timer keeps running while broker-manager restarts a broker to retry a failed volume.
func (s *scope) noteOffline() {
	failed, since := map[int32]time.Time{}, time.Time{}
	for id, at := range s.memory.failed {
		if s.kafka.Brokers[id].Fenced {
			failed[id] = at
		}
	}
	for _, id := range plan.Offline(s.planFacts()) {
		failed[id] = cmp.Or(s.memory.failed[id], s.now)
		if since.IsZero() || failed[id].Before(since) {
			since = failed[id]
		}
	}
	s.memory.failed, s.memory.offlineSince = failed, since
}

// askKafka asks Kafka what the plan has to know, and regularly for offline replicas.
func (s *scope) askKafka(ctx context.Context) {
	s.readAway()
	questions := plan.QuestionsOf(s.planFacts())
	placed := meta.FindStatusCondition(s.kc.Status.Conditions, v1beta1.ConditionDataPlaced)
	staysEmpty := placed != nil && placed.Reason == plan.ReasonEmptiedByHand // a pass that skips Kafka would clear the reason
	checksGoals := plan.IsGoalCheckDue(s.planFacts(), s.memory.goalCheck) && workedFor(s.operations) == ""
	if checksGoals {
		questions.LogDirs = slices.Compact(slices.Sorted(slices.Values(append(questions.LogDirs, cluster.Brokers(s.kc)...))))
	}
	isDue := s.now.Sub(s.memory.describedAt) >= describeEvery || staysEmpty || checksGoals
	if slices.ContainsFunc(s.operations, isEvacuating) { // no Kubernetes event announces the return of a frozen broker
		isDue = true
		s.Again(whileWaiting)
	}
	if s.session == nil || !questions.Kafka && !isDue && !s.isRestartPending() {
		return
	}
	described, err := s.session.Describe(ctx)
	if err != nil {
		s.Again(whileWaiting)
		return // the plan says what waits for Kafka
	}
	if s.now.Sub(s.memory.describedAt) > outage.Steady {
		s.memory.failed = nil // a volume may have worked meanwhile
	}
	s.kafka, s.memory.describedAt = &described, s.now
	s.readAway()
	s.noteOffline()
	// The plan expects that some brokers do not answer, and waits for none that is down.
	if up := slices.DeleteFunc(questions.LogDirs, func(id int32) bool { return !described.Serves(id) }); len(up) > 0 {
		s.logDirs, err = s.session.Kafka().LogDirs(ctx, up)
		reconcile.LogOutcome(ctx, "reading log directories", err)
	}
	if checksGoals {
		s.memory.goalCheck = checkGoals(s.planFacts(), s.session.Traffic())
	}
}

// checkGoals reports no violation until traffic has been measured. Counts may be uneven to make up for a hot partition, and a rebalance
// right after a restart would undo that.
func checkGoals(facts plan.Facts, rates traffic.Rates) *plan.GoalCheck {
	facts.Traffic = rates
	check := plan.CheckGoals(facts)
	if check != nil && rates.Span == 0 && (len(check.Violated) > 0 || check.Advice.Reason == plan.ReasonRecommended) {
		return nil
	}
	return check
}

func isEvacuating(op *v1beta1.CruiseControlOperation) bool {
	return op.Status.Phase == v1beta1.OperationExecuting && op.Annotations[v1beta1.AnnotationBrokersDown] != ""
}

// readAway keeps the outages for this pass. Operations share the session, and may see a broker go at any moment.
func (s *scope) readAway() {
	if s.session != nil {
		s.away, s.recovering = s.session.Away(), s.session.Recovering()
	}
}

func (s *scope) planFacts() plan.Facts {
	return plan.Facts{
		Cluster: s.kc, Operations: s.operations, Kafka: s.kafka, LogDirs: s.logDirs, OfflineSince: s.memory.offlineSince,
		HoldsData: s.memory.holdsData, Shortages: s.memory.shortages, Away: s.away, Recovering: s.recovering, Now: s.now,
	}
}
