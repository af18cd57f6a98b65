package kafkabackup

import (
	"context"
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestVolumeIsRetained(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Must(w.Client.Delete(w, w.backup()))
	w.create(&v1beta1.KafkaBackup{}, `{metadata: {name: nightly}, spec: {clusterRef: {name: orders}, destination: {volume: {claimName: backups}}}}`)
	pvc := &corev1.PersistentVolumeClaim{}
	w.create(pvc, `{metadata: {name: backups}, spec: {volumeName: `+w.Namespace+`, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}`)
	w.deploy() // before the volume is bound
	pv := &corev1.PersistentVolume{}
	w.Must(yaml.UnmarshalStrict([]byte(`{spec: {persistentVolumeReclaimPolicy: Delete, accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, hostPath: {path: /tmp/disk}}}`), pv))
	pv.Name = w.Namespace
	pv.Spec.ClaimRef = &corev1.ObjectReference{Namespace: pvc.Namespace, Name: pvc.Name, UID: pvc.UID}
	w.Must(w.Client.Create(w, pv))

	attempts := 0
	w.r.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			if _, isVolume := obj.(*corev1.PersistentVolume); isVolume {
				attempts++
				return apierrors.NewForbidden(corev1.Resource("persistentvolumes"), obj.GetName(), errors.New("no role allows it"))
			}
			return c.Patch(ctx, obj, patch, opts...)
		},
	})
	w.pass()
	w.pass()
	if conditions := w.backup().Status.Conditions; attempts != 1 || !meta.IsStatusConditionFalse(conditions, conditionVolumeRetained) {
		t.Errorf("after %d attempts without the permission, the conditions are %+v", attempts, conditions)
	}

	w.r.Client = w.Program()
	w.Clock.Step(time.Hour)
	w.pass()
	w.Must(w.Client.Get(w, client.ObjectKeyFromObject(pv), pv))
	if pv.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain || pv.Labels[v1beta1.LabelBackup] != "nightly" {
		t.Errorf("the volume has the policy %s and the labels %v", pv.Spec.PersistentVolumeReclaimPolicy, pv.Labels)
	}
	if c := meta.FindStatusCondition(w.backup().Status.Conditions, conditionVolumeRetained); c != nil {
		t.Errorf("the status keeps %+v", c)
	}
}
