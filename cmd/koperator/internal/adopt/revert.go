package adopt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/cmd/koperator/internal/procedure"
)

// Revert returns the volumes to the old cluster, and waits until its Pods are ready.
func (a *Adopter) Revert(ctx context.Context) error {
	j, err := a.loadJournal(ctx)
	if j == nil || err != nil {
		return cmp.Or(err, fmt.Errorf("there is nothing to revert: namespace %s has no Secret %s. Pass the old cluster's name. A finalized adoption cannot be reverted", a.Namespace, a.store().Name))
	}
	r := rollback{j, a.ns()}
	if j.Phase == preparing {
		if ok, err := a.Ask("Kafka was never stopped. KafkaCluster " + j.Cluster.Name + " will be deleted."); !ok {
			return err
		}
		return r.discard(ctx)
	}
	if err := a.checkRevert(ctx, j); err != nil {
		return err
	}
	if ok, err := a.Ask(revertPlan(j)); !ok {
		return err
	}
	if err := a.checkRevert(ctx, j); err != nil { // the prompt may have been open for hours
		return err
	}
	if err := j.record(ctx, reverting); err != nil {
		return err
	}
	if err := a.Run(ctx, []procedure.Step{
		{Title: "Stopping KafkaCluster " + j.Cluster.Name, Run: r.deleteCluster},
		{Title: "Deleting its KafkaTopics and KafkaUsers", Run: r.deleteApplications},
		{Title: "Restoring the PVCs' metadata", Run: r.restoreClaims},
		{Title: "Restoring the Services", Run: r.restoreServices},
		{Title: "Starting the old cluster", Run: r.startOld},
		{Title: "Restoring field managers", Run: r.restoreManagers},
		{Title: "Cleaning up", Run: r.cleanUp},
	}); err != nil {
		return fmt.Errorf("%w\nKafka may be down. Run the same command to resume", err)
	}
	a.Say("Reverted. You can resume the old operator or release now.")
	return nil
}

func revertPlan(j *journal) string {
	risks := []string{"Static properties, such as offsets.retention.minutes, and PLAIN users return to their old values"}
	if j.From == "bitnami" {
		risks = append(risks, "Dynamic configuration from spec.config, such as retention, overrides the old properties until you delete it with kafka-configs.sh")
	} else {
		risks = append(risks, "The old operator overwrites dynamic configuration once it resumes: copy your changes from spec.config to its resource first",
			"The old KafkaTopics and KafkaUsers take effect again, which can reset topic settings, and delete or restore ACLs and passwords: update them first")
	}
	if !j.Cluster.Spec.Adoption.ACLsEnforced {
		risks = append(risks, "The allow-all ACLs of User:* stay in Kafka: delete them if you enable an authorizer later")
	}
	return "Kafka will stop, and start again in its old Pods. KafkaCluster " + j.Cluster.Name + " will be deleted. Topics, ACLs and credentials stay in Kafka.\n" + procedure.Section("Risks", risks)
}

// rollback has the steps that return the volumes to the old cluster.
type rollback struct {
	*journal
	ns namespace
}

// discard undoes prepare.
func (r rollback) discard(ctx context.Context) error {
	if claims, err := r.ns.ownClaims(ctx, r.Cluster); err != nil || len(claims) > 0 {
		return cmp.Or(err, errors.New("the volumes have just been taken over: run the command again"))
	}
	if err := r.deleteCluster(ctx); err != nil {
		return err
	}
	return r.cleanUp(ctx)
}

// deleteCluster lets Koperator stop the nodes in order. Pods remain only if a user has removed its finalizer.
func (r rollback) deleteCluster(ctx context.Context) error {
	if err := r.ns.remove(ctx, refOf(r.Cluster)); err != nil {
		return err
	}
	return r.ns.remove(ctx, filtered(operatorObjects(r.Cluster), func(o ref) bool { return o.Kind == "Pod" })...)
}

// deleteApplications must follow deleteCluster, or Koperator would revoke the users' access. It must precede restoreClaims,
// because Koperator can record deleted users on the PVCs.
func (r rollback) deleteApplications(ctx context.Context) error {
	return r.ns.remove(ctx, mapped(r.applications(), refOf)...)
}

func claimRef(claim metav1.ObjectMeta) ref { return ref{"v1", "PersistentVolumeClaim", claim.Name} }

func (r rollback) restoreClaims(ctx context.Context) error {
	return errors.Join(mapped(r.Claims, func(saved metav1.ObjectMeta) error {
		return r.ns.edit(ctx, claimRef(saved), func(claim *object) {
			current := claim.GetAnnotations()
			maps.DeleteFunc(current, func(key, _ string) bool { return !strings.Contains(key, "kubernetes.io/") })
			claim.SetAnnotations(labels.Merge(saved.Annotations, current))
			claim.SetLabels(saved.Labels)
		})
	})...)
}

func (r rollback) restoreServices(ctx context.Context) error {
	for _, saved := range r.Services {
		live, err := r.ns.lookUp(ctx, serviceRef(saved))
		if live != nil && !isOwnedBy(live, r.Cluster) && live.GetDeletionTimestamp() == nil {
			continue
		} else if live != nil {
			err = r.ns.remove(ctx, serviceRef(saved))
		}
		if err != nil {
			return err
		}
		s := saved.DeepCopy()
		if s.Spec.ClusterIP != corev1.ClusterIPNone { // the address may be in use by now
			s.Spec.ClusterIP, s.Spec.ClusterIPs = "", nil
		}
		if err := r.ns.recreate(ctx, serviceRef(saved), s); err != nil {
			return err
		}
	}
	return r.undoRedirects(ctx)
}

func (r rollback) startOld(ctx context.Context) (err error) {
	scaled := sets.New[string]()
	for _, w := range r.Workloads {
		if w.Saved != nil {
			err = r.restoreWorkload(ctx, w)
		} else {
			scaled.Insert(w.Pods...)
			err = client.IgnoreNotFound(r.ns.scale(ctx, w.Ref, w.Replicas))
		}
		if err != nil {
			return err
		}
	}
	for _, n := range filtered(r.Nodes, func(n savedNode) bool { return !scaled.Has(n.Pod.Name) }) {
		if err := r.restorePod(ctx, n); err != nil {
			return err
		}
	}
	return r.awaitOld(ctx)
}

// restorePod also replaces a Pod that has exited, because Banzai Cloud's never restart.
func (r rollback) restorePod(ctx context.Context, n savedNode) error {
	pods := &corev1.PodList{}
	if err := r.ns.list(ctx, pods); err != nil || r.livePod(n, pods.Items) != nil {
		return err
	}
	if named(pods.Items, n.Pod.Name) != nil {
		if err := r.ns.delete(ctx, n.ref()); err != nil {
			return err
		}
	}
	pod := n.Pod.DeepCopy()
	pod.Spec.NodeName, pod.Spec.EphemeralContainers = "", nil
	return r.ns.recreate(ctx, n.ref(), pod)
}

// livePod finds a node by its volumes, because Banzai Cloud's operator gives each Pod a new name.
func (j *journal) livePod(n savedNode, pods []corev1.Pod) *corev1.Pod {
	claims := filtered(j.Claims, func(claim metav1.ObjectMeta) bool { return mounts(n.Pod, claim.Name) })
	for _, pod := range pods {
		isOver := pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
		if !isOver && pod.GenerateName == n.Pod.GenerateName && mounts(&pod, claims[0].Name) {
			return &pod
		}
	}
	return nil
}

// restoreWorkload first removes Pods that an interrupted adoption has left to the garbage collector.
func (r rollback) restoreWorkload(ctx context.Context, w workload) error {
	live, err := r.ns.lookUp(ctx, w.Ref)
	if live == nil && err == nil {
		err = r.ns.remove(ctx, mapped(w.Pods, func(name string) ref { return ref{"v1", "Pod", name} })...)
	}
	if err != nil {
		return err
	}
	return r.ns.recreate(ctx, w.Ref, w.Saved.DeepCopy())
}

func (r rollback) awaitOld(ctx context.Context) error {
	return r.ns.Await(ctx, func() (string, error) {
		pods := &corev1.PodList{}
		err := r.ns.list(ctx, pods)
		for _, n := range r.Nodes {
			if !isReady(r.livePod(n, pods.Items)) {
				return n.ref().String() + " to be ready", err
			}
		}
		return "", nil
	})
}

// restoreManagers returns the fields that the revert has written to their owners, or Helm's next server-side apply would conflict.
func (r rollback) restoreManagers(ctx context.Context) (err error) {
	restore := func(target ref, saved []metav1.ManagedFieldsEntry) {
		if len(saved) > 0 {
			err = errors.Join(err, r.ns.edit(ctx, target, func(o *object) { o.SetManagedFields(saved) }))
		}
	}
	for _, s := range r.Services {
		restore(serviceRef(s), s.ManagedFields)
	}
	for _, s := range r.Redirects {
		restore(ref{"v1", "Service", s.Name}, s.ManagedFields)
	}
	for _, w := range r.Workloads {
		restore(w.Ref, w.ManagedFields)
	}
	return err
}

func (r rollback) cleanUp(ctx context.Context) error {
	return r.ns.delete(ctx, slices.Concat(retainedObjects(r.Cluster), mapped(objects(r.Secrets), refOf), []ref{r.ref()})...)
}
