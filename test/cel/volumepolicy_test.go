package cel

import (
	"strings"
	"testing"
	"time"
)

// checkVolumePolicy patches a PersistentVolume as broker-manager, first as it does, and then as it must not.
func checkVolumePolicy(t *testing.T) {
	const (
		volume = `{apiVersion: v1, kind: PersistentVolume, metadata: {name: guarded, labels: {team: a}}, spec: {persistentVolumeReclaimPolicy: Delete,
  accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, hostPath: {path: /tmp/disk}, claimRef: {namespace: kafka, name: orders-0-a, uid: first}}}`
		original = "kafka.koperator.dev/original-reclaim-policy"
		retain   = `{metadata: {labels: {kafka.koperator.dev/namespace: kafka}, annotations: {` + original + `: Delete}}, spec: {persistentVolumeReclaimPolicy: Retain}}`
		restore  = `{metadata: {labels: {kafka.koperator.dev/namespace: null}, annotations: {` + original + `: null}}, spec: {persistentVolumeReclaimPolicy: Delete}}`
		reserve  = `{spec: {claimRef: {uid: null}}}`
	)
	run := func(stdin string, args ...string) {
		t.Helper()
		if _, err := kubectl(t.Context(), stdin, args...); err != nil {
			t.Fatal(err)
		}
	}
	try := func(patch string, more ...string) error {
		_, err := kubectl(t.Context(), "", append(more, "patch", "pv", "guarded", "--type=merge", "--patch=# YAML\n"+patch, "--as=system:serviceaccount:koperator-system:broker-manager")...)
		return err
	}
	admits := func(patch string) {
		t.Helper()
		if err := try(patch); err != nil {
			t.Errorf("%s: %v", patch, err)
		}
	}
	refuses := func(patches ...string) {
		t.Helper()
		for _, patch := range patches {
			if err := try(patch); err == nil || !strings.Contains(err.Error(), "broker-manager may") {
				t.Errorf("%s: %v", patch, err)
			}
		}
	}
	run("# YAML\n"+volume, "create", "-f", "-")
	for i := 0; try(`{spec: {storageClassName: other}}`, "--dry-run=server") == nil; i++ {
		if i == 100 {
			t.Fatal("the policy has no effect")
		}
		time.Sleep(100 * time.Millisecond)
	}

	admits(retain)
	refuses(reserve, `{spec: {capacity: {storage: 2Gi}}}`, `{spec: {mountOptions: [ro]}}`, `{metadata: {labels: {team: null}}}`, `{metadata: {annotations: {a: b}}}`,
		`{metadata: {finalizers: [example.com/a]}}`, `{metadata: {ownerReferences: [{apiVersion: v1, kind: Node, name: a, uid: a}]}}`)
	admits(restore)

	admits(`{metadata: {annotations: {` + original + `: null}}, spec: {persistentVolumeReclaimPolicy: Retain}}`)
	refuses(`{spec: {persistentVolumeReclaimPolicy: Delete}}`, `{metadata: {annotations: {`+original+`: Delete}}}`)

	run("", "annotate", "pv", "guarded", original+"=Delete")
	run("", "patch", "pv", "guarded", "--subresource=status", "--type=merge", `--patch={"status": {"phase": "Released"}}`)
	refuses(restore, `{spec: {claimRef: {uid: null, namespace: other}}}`, `{spec: {claimRef: {uid: null, name: other}}}`, `{spec: {claimRef: {uid: second}}}`)
	if try(`{spec: {claimRef: null}}`) == nil {
		t.Error("any PVC can get the volume")
	}
	admits(reserve)
}
