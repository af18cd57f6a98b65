package kafkabackup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/owned"
	"koperator.dev/koperator/controllers/kafkabackup/internal/backups"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/metadata"
	"koperator.dev/koperator/internal/namespaces"
	"koperator.dev/koperator/internal/networkpolicy"
	"koperator.dev/koperator/internal/pods"
	pass "koperator.dev/koperator/internal/reconcile"
)

// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkausers,verbs=create
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=get;list;create;patch;delete

func (s *scope) ours() []client.ListOption {
	return []client.ListOption{client.InNamespace(s.backup.Namespace), client.MatchingLabels(backups.Selector(s.backup))}
}

func (s *scope) deploy(ctx context.Context) error {
	kc, name := &v1beta1.KafkaCluster{}, s.backup.Spec.ClusterRef.Name
	if err := s.Client.Get(ctx, s.objects.Key(name), kc); apierrors.IsNotFound(err) {
		return pass.WithReason(backups.ReasonClusterNotFound, fmt.Errorf("there is no KafkaCluster %s in namespace %s: create the KafkaBackup in the cluster's namespace", name, s.backup.Namespace))
	} else if err != nil {
		return err
	}
	s.cluster = kc
	s.facts.Paused = backups.WhyPaused(kc)
	s.objects.Applier = s.objects.Applier.With(metadata.Of(kc.Spec.CommonMetadata))
	// Workers wait for their ACLs, because Kafka hides the topics that they may not describe.
	if err := s.applyUser(ctx); err != nil && s.facts.Paused == "" {
		return err
	}
	return errors.Join(s.applyNetworkPolicy(ctx), s.applyDeployments(ctx))
}

func (s *scope) applyUser(ctx context.Context) error {
	wanted, err := backups.User(s.backup, s.cluster)
	if err != nil {
		return pass.WithReason(backups.ReasonNoListener, err)
	}
	user, err := s.objects.User(ctx, backups.Name(s.backup))
	if err != nil {
		return err
	}
	user, err = s.objects.ApplyUser(ctx, backups.Name(s.backup), wanted, user)
	if err != nil {
		return err
	}
	return owned.CheckUser(user, backups.ReasonUserNotReady, backups.ReasonUserNotReady).Err()
}

func (s *scope) applyNetworkPolicy(ctx context.Context) error {
	wanted := backups.NetworkPolicy(s.backup, s.cluster)
	return s.objects.Optional(ctx, networkpolicy.IsEnabled(s.cluster), backups.Name(s.backup), wanted, &networkingv1.NetworkPolicy{})
}

func (s *scope) applyDeployments(ctx context.Context) error {
	image, err := s.Image(ctx)
	if err != nil {
		return err
	}
	namespace, err := namespaces.Read(ctx, s.Reader, s.backup.Namespace)
	if err != nil {
		return err
	}
	list := &v1beta1.KafkaRestoreList{}
	if err := s.Client.List(ctx, list, client.InNamespace(s.backup.Namespace)); err != nil {
		return err
	}
	s.facts.Pin = backups.Keep(s.backup, list.Items, s.Clock.Now())
	var names []string
	var refusal error
	for index := range backups.Workers(s.backup) {
		wanted, err := backups.Deployment(s.backup, s.cluster, index, image, namespace, s.facts.Pin.Time)
		if err != nil {
			return err
		}
		live := &appsv1.Deployment{}
		if _, err := s.objects.Apply(ctx, *wanted.Name, wanted, live); err != nil {
			return err
		}
		names, refusal = append(names, *wanted.Name), cmp.Or(refusal, refusalOf(live))
	}
	all := &appsv1.DeploymentList{}
	if err := s.Reader.List(ctx, all, s.ours()...); err != nil {
		return err
	}
	for _, d := range all.Items {
		if !slices.Contains(names, d.Name) && metav1.IsControlledBy(&d, s.backup) {
			err = errors.Join(err, client.IgnoreNotFound(s.Client.Delete(ctx, &d)))
		}
	}
	return cmp.Or(err, refusal)
}

// refusalOf says why a Deployment's Pod cannot be created.
func refusalOf(d *appsv1.Deployment) error {
	for _, c := range d.Status.Conditions {
		if c.Type == appsv1.DeploymentReplicaFailure && c.Status == corev1.ConditionTrue {
			return pass.WithReason(backups.ReasonWorkerDown, errors.New(c.Message))
		}
	}
	return nil
}

// readWorkers gives the facts one entry for each worker, in order.
func (s *scope) readWorkers(ctx context.Context) error {
	list := &corev1.PodList{}
	if err := s.Reader.List(ctx, list, s.ours()...); err != nil {
		return err
	}
	workers, failure := make([]backups.Worker, backups.Workers(s.backup)), error(nil)
	for _, pod := range list.Items {
		index, err := strconv.Atoi(pod.Labels[backups.LabelWorker])
		isOver := !pod.DeletionTimestamp.IsZero() || pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
		if err != nil || index < 0 || index >= len(workers) || isOver {
			continue
		}
		workers[index] = backups.Worker{Name: "Pod " + pod.Name, Trouble: pods.Trouble(&pod)}
		if _, isRunning := pods.ContainerReadySince(&pod, task.Container); !isRunning {
			continue
		}
		log, err := s.Log(ctx, &pod)
		workers[index].Report = task.LastReport(log)
		if err != nil {
			workers[index].Unreadable = err.Error()
		}
		if apierrors.IsForbidden(err) { // unlike other errors, it does not pass
			failure = err
		}
	}
	s.facts.Workers = workers
	return failure
}
