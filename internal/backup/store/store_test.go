package store_test

import (
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/pki"
)

func certificate(t *testing.T) tls.Certificate {
	authority, err := pki.NewAuthority("ca", time.Now(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	pair, err := tls.X509KeyPair(authority.CertificatePEM, authority.KeyPEM)
	if err != nil {
		t.Fatal(err)
	}
	return pair
}

func TestAVolumeIsReadDirectlyAndFromAnotherPod(t *testing.T) {
	dir, ours := store.Dir(filepath.Join(t.TempDir(), "backup")), certificate(t)
	for _, key := range []string{"data/b", "data/a", "data/c", "other/a", "data/gone"} {
		if err := dir.Write(t.Context(), key, []byte("hel"), []byte("lo")); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(dir.Delete(t.Context(), "data/gone"), dir.Delete(t.Context(), "data/gone"), os.WriteFile(filepath.Join(string(dir), "..", "outside"), []byte("x"), 0o600)); err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(store.Handler(dir))
	server.TLS = store.PinnedTLS(ours)
	server.StartTLS()
	defer server.Close()
	for _, reader := range []store.Reader{dir, store.NewRemote(server.Listener.Addr().String(), ours)} {
		if files, err := reader.List(t.Context(), "data/", "data/a"); err != nil || !slices.Equal(files, []store.File{{Key: "data/b", Size: 5}, {Key: "data/c", Size: 5}}) {
			t.Errorf("%T lists %v, %v", reader, files, err)
		}
		if data, err := reader.Read(t.Context(), "data/a", 1, 3); err != nil || string(data) != "ell" {
			t.Errorf("%T reads %q, %v", reader, data, err)
		}
		if _, err := reader.Read(t.Context(), "data/gone", 0, 1); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("%T: %v", reader, err)
		}
		if _, err := reader.Read(t.Context(), "../outside", 0, 1); err == nil {
			t.Errorf("%T reads outside the backup", reader)
		}
	}
	stranger := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{certificate(t)}}}}
	if response, err := stranger.Get(server.URL + "/list?dir=data/"); err == nil {
		t.Errorf("a client with another certificate gets %s", response.Status)
	}
}

// The server is a test double that fails as S3 does. TestContinuousBackup uses a real one.
func TestS3ErrorsNameTheFix(t *testing.T) {
	secret := t.TempDir()
	for _, key := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"} {
		if err := os.WriteFile(filepath.Join(secret, key), []byte("value\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var code string
	handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", code)
	})
	plain, secure, closed := httptest.NewServer(handler), httptest.NewTLSServer(handler), httptest.NewServer(handler)
	defer plain.Close()
	defer secure.Close()
	closed.Close()
	for _, c := range []struct{ endpoint, code, want string }{
		{plain.URL, "SignatureDoesNotMatch", "correct AWS_ACCESS_KEY_ID"},
		{plain.URL, "NoSuchBucket", "bucket backups does not exist"},
		{plain.URL, "AccessDenied", "allow ListBucket"},
		{plain.URL, "QuotaExceeded", "region and quota"},
		{secure.URL, "", "add its CA to the Secret"},
		{closed.URL, "", "is unreachable"},
	} {
		s3, err := store.NewS3(&v1beta1.S3Destination{Bucket: "backups", Endpoint: c.endpoint, Region: "here"}, secret)
		if code = c.code; err == nil {
			err = s3.Write(t.Context(), "data/a", []byte("x"))
		}
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
	t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", "")
	t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", "")
	if _, err := store.NewS3(&v1beta1.S3Destination{Endpoint: plain.URL, SecretName: "keys"}, t.TempDir()); err == nil || !strings.Contains(err.Error(), "create Secret keys") {
		t.Errorf("without credentials: %v", err)
	}
}

func TestOnlyTransientFailuresAreRetried(t *testing.T) {
	dir, ours := store.Dir(t.TempDir()), certificate(t)
	var requests, retries atomic.Int32
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) == 1 {
			panic(http.ErrAbortHandler)
		}
		store.Handler(dir).ServeHTTP(w, r)
	}))
	server.TLS = store.PinnedTLS(ours)
	server.StartTLS()
	defer server.Close()
	reader := store.Retrying{Reader: store.NewRemote(server.Listener.Addr().String(), ours), Patience: time.Minute, Notify: func(error) { retries.Add(1) }}
	if _, err := reader.Read(t.Context(), "data/gone", 0, 1); !errors.Is(err, store.ErrNotFound) || retries.Load() != 1 {
		t.Errorf("got %v after %d retries", err, retries.Load())
	}
}
