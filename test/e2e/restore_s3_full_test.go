//go:build e2e && full

package e2e

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/task"
)

const (
	s3Port   = 8333
	s3Bucket = "kafka-backups"
	s3KeyID  = "koperator"
	s3Secret = "backup-s3"
)

// s3Server is SeaweedFS, with one bucket and one identity.
type s3Server struct {
	client    *minio.Client
	secretKey string
}

// startS3 runs the server beside the tests. Pods reach only its S3 gateway.
func startS3(t *testing.T) *s3Server {
	t.Helper()
	s, dir := &s3Server{secretKey: rand.Text()}, t.TempDir()
	identities := fmt.Appendf(nil, `{"identities": [{"name": "backup", "credentials": [{"accessKey": %q, "secretKey": %q}], "actions": ["Admin", "Read", "Write", "List"]}]}`,
		s3KeyID, s.secretKey)
	succeed(t, os.WriteFile(filepath.Join(dir, "s3.json"), identities, 0o600))
	log, err := os.Create(filepath.Join(dir, "log"))
	succeed(t, err)
	defer log.Close()
	weed := exec.CommandContext(t.Context(), os.Getenv("WEED"), "server", "-dir="+dir, "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
		"-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=256", "-volume.max=32", "-volume.minFreeSpace=0",
		"-s3", "-s3.ip.bind="+outsideAddress, fmt.Sprint("-s3.port=", s3Port), "-s3.config=s3.json", "-s3.iam=false", "-s3.port.iceberg=0")
	weed.Dir, weed.Stdout, weed.Stderr = dir, log, log
	weed.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // should the test be killed
	if err := weed.Start(); err != nil {
		t.Fatalf("starting SeaweedFS: %v\n\nRun this with `make test-full PART=backup`", err)
	}
	t.Cleanup(func() {
		if _ = weed.Wait(); t.Failed() {
			t.Logf("SeaweedFS said:\n%s", lastLines(fileText(t, log.Name()), 30))
		}
	})
	transport, err := minio.DefaultTransport(false)
	succeed(t, err)
	transport.Proxy = nil
	s.client, err = minio.New(fmt.Sprint(outsideAddress, ":", s3Port), &minio.Options{Creds: credentials.NewStaticV4(s3KeyID, s.secretKey, ""), Transport: transport, MaxRetries: 1})
	succeed(t, err)
	waitNoError(t, "the bucket to be created", func(ctx context.Context) error { return s.client.MakeBucket(ctx, s3Bucket, minio.MakeBucketOptions{}) })
	return s
}

// admit gives a namespace a Secret with a key, and lets the Pods of backups and restores connect to the server.
func (s *s3Server) admit(t *testing.T, namespace, secretKey string) *corev1.Secret {
	t.Helper()
	named := metav1.ObjectMeta{Namespace: namespace, Name: s3Secret}
	secret := &corev1.Secret{ObjectMeta: named, StringData: map[string]string{"AWS_ACCESS_KEY_ID": s3KeyID, "AWS_SECRET_ACCESS_KEY": secretKey}}
	createAll(t, secret, &networkingv1.NetworkPolicy{ObjectMeta: named, Spec: networkingv1.NetworkPolicySpec{
		PodSelector: metav1.LabelSelector{MatchLabels: map[string]string{v1beta1.LabelComponent: task.Container}},
		PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeEgress},
		Egress: []networkingv1.NetworkPolicyEgressRule{{
			To:    []networkingv1.NetworkPolicyPeer{{IPBlock: &networkingv1.IPBlock{CIDR: outsideAddress + "/32"}}},
			Ports: []networkingv1.NetworkPolicyPort{{Port: new(intstr.FromInt32(s3Port))}},
		}},
	}})
	return secret
}

func (s *s3Server) destination(prefix v1beta1.BackupPath) v1beta1.BackupDestination {
	return v1beta1.BackupDestination{S3: &v1beta1.S3Destination{Bucket: s3Bucket, Prefix: prefix, Endpoint: s.client.EndpointURL().String(), SecretName: s3Secret}}
}

// flags name a backup whose KafkaBackup is gone.
func (s *s3Server) flags(prefix string, more ...string) []string {
	return append([]string{"--from=s3://" + s3Bucket + "/" + prefix, "--endpoint=" + s.client.EndpointURL().String(), "--secret=" + s3Secret}, more...)
}

// objects returns the ETags under a prefix, by key.
func (s *s3Server) objects(t *testing.T, prefix string) map[string]string {
	t.Helper()
	tags := map[string]string{}
	for object := range s.client.ListObjectsIter(t.Context(), s3Bucket, minio.ListObjectsOptions{Prefix: prefix + "/", Recursive: true}) {
		succeed(t, object.Err)
		tags[object.Key] = object.ETag
	}
	return tags
}
