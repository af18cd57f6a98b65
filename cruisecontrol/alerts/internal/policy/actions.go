package policy

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/json"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/internal/plan"
	"koperator.dev/koperator/internal/podtemplate"
)

// Object is an operation or a Job.
type Object interface {
	metav1.Object
	runtime.Object
}

const (
	// envPrefix is the prefix of the environment variables that hold an alert's labels.
	envPrefix = "ALERT_"
	// keptSeconds is how long finished operations and Jobs are kept, unless their template says otherwise.
	keptSeconds = int32(7 * 24 * 60 * 60)
)

// actionOf is an entry of spec.alerts.actions.
func actionOf(kc *v1beta1.KafkaCluster, name string) (v1beta1.AlertAction, error) {
	if kc.Spec.Alerts != nil {
		for _, action := range kc.Spec.Alerts.Actions {
			if action.Name == name {
				return action, nil
			}
		}
	}
	return v1beta1.AlertAction{}, fmt.Errorf("%.40q is neither a built-in command nor in spec.alerts.actions", name)
}

// decode reads a template, and refuses fields that do not exist.
func decode(action string, template *runtime.RawExtension, into any) error {
	if err := podtemplate.CheckQuantities(template.Raw); err != nil {
		return fmt.Errorf("spec.alerts.actions[%s]: %w", action, err)
	}
	unknown, err := json.UnmarshalStrict(template.Raw, into)
	if err = errors.Join(append(unknown, err)...); err != nil {
		return fmt.Errorf("spec.alerts.actions[%s]: %w", action, err)
	}
	return nil
}

// customAction returns the change for a command in spec.alerts.actions.
func (p proposal) customAction() (c v1beta1.Change, err error) {
	action, err := actionOf(p.Cluster, p.alert.Command())
	if err != nil || action.Adjustment == nil {
		return v1beta1.Change{Run: action.Name}, err
	}
	if err := decode(action.Name, action.Adjustment, &c); err != nil {
		return c, err
	}
	if id := nodeOf(c); id != nil && !strings.Contains(string(action.Adjustment.Raw), `"node":`) { // zero is an id like any other
		node, err := p.node()
		*id = node.ID
		return c, err
	}
	return c, nil
}

// objectFor is the operation or the Job that an adjustment starts. It has the name of the adjustment, so it cannot be created twice.
func objectFor(kc *v1beta1.KafkaCluster, a *v1beta1.KafkaAdjustment) (Object, error) {
	op := plan.Rebalance(kc, a.Name, v1beta1.OriginAlerts)
	if a.Spec.Run != "" {
		action, err := actionOf(kc, a.Spec.Run)
		if err != nil {
			return nil, err
		}
		labels := cmp.Or(a.Spec.Cause, &v1beta1.Cause{}).Labels
		if action.Job != nil {
			return jobFor(op.ObjectMeta, action, labels)
		}
		if op.Spec, err = operationFor(action, labels); err != nil {
			return nil, err
		}
		op.Annotations[v1beta1.AnnotationInheritedThrottle] = "" // the action sets its own throttle
	}
	op.Spec.ClusterRef, op.Spec.TTLSecondsAfterFinished = a.Spec.ClusterRef, cmp.Or(op.Spec.TTLSecondsAfterFinished, new(keptSeconds))
	return op, nil
}

func operationFor(action v1beta1.AlertAction, labels map[string]v1beta1.AlertLabel) (spec v1beta1.CruiseControlOperationSpec, err error) {
	if action.Operation == nil {
		return spec, fmt.Errorf("spec.alerts.actions[%s] has neither an operation nor a Job", action.Name)
	}
	if err := decode(action.Name, action.Operation, &spec); err != nil {
		return spec, err
	}
	if len(spec.Brokers) == 0 && slices.Contains([]v1beta1.OperationType{v1beta1.AddBrokers, v1beta1.RemoveBrokers, v1beta1.DemoteBrokers}, spec.Type) {
		id, err := parseBroker(string(labels[LabelBroker]))
		spec.Brokers = []int32{id}
		return spec, err
	}
	return spec, nil
}

// jobFor passes labels in the environment and nowhere else. Kubernetes expands $(NAME) in commands and in values, so neither a template
// nor a label may make use of that: one would put a label into a command, and the other could read a secret.
func jobFor(meta metav1.ObjectMeta, action v1beta1.AlertAction, labels map[string]v1beta1.AlertLabel) (Object, error) {
	if strings.Contains(string(action.Job.Raw), "$("+envPrefix) {
		return nil, fmt.Errorf("spec.alerts.actions[%s]: $(%s...) would put untrusted text into a command: let the program read its environment", action.Name, envPrefix)
	}
	job := &batchv1.Job{TypeMeta: metav1.TypeMeta{APIVersion: "batch/v1", Kind: "Job"}, ObjectMeta: meta}
	if err := decode(action.Name, action.Job, &job.Spec); err != nil {
		return nil, err
	}
	job.Spec.TTLSecondsAfterFinished = cmp.Or(job.Spec.TTLSecondsAfterFinished, new(keptSeconds))
	pod := &job.Spec.Template.Spec
	pod.RestartPolicy = cmp.Or(pod.RestartPolicy, corev1.RestartPolicyNever)
	for _, containers := range [][]corev1.Container{pod.InitContainers, pod.Containers} {
		for i := range containers {
			containers[i].Env = withLabels(containers[i].Env, labels)
		}
	}
	return job, nil
}

// withLabels replaces no variable of the template.
func withLabels(env []corev1.EnvVar, labels map[string]v1beta1.AlertLabel) []corev1.EnvVar {
	for _, label := range slices.Sorted(maps.Keys(labels)) {
		name := envPrefix + strings.ToUpper(label)
		if !slices.ContainsFunc(env, func(v corev1.EnvVar) bool { return v.Name == name }) {
			env = append(env, corev1.EnvVar{Name: name, Value: strings.ReplaceAll(string(labels[label]), "$", "$$")})
		}
	}
	return env
}
