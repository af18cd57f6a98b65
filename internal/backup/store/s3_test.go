package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// newS3 talks to a test double.
func newS3(t *testing.T, spec v1beta1.S3Destination, handler http.HandlerFunc) *S3 {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	keys := []string{keyID, secretKey}
	if spec.ServiceAccountName != "" {
		keys = nil
		t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", "")
		t.Setenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "")
		t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", server.URL)
	}
	spec.Bucket, spec.Region, spec.Endpoint = "backups", "eu-west-1", cmp.Or(spec.Endpoint, server.URL)
	s3, err := NewS3(&spec, secretWith(t, keys...))
	if err != nil {
		t.Fatal(err)
	}
	return s3
}

func secretWith(t *testing.T, keys ...string) (dir string) {
	dir = t.TempDir()
	for _, key := range keys {
		if err := os.WriteFile(filepath.Join(dir, key), []byte("value"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func refusing(t *testing.T, status int, code string) *S3 {
	return newS3(t, v1beta1.S3Destination{}, func(w http.ResponseWriter, _ *http.Request) { refuse(w, status, code) })
}

// Google Cloud Storage answers like this.
func TestDeletingAMissingFileSucceeds(t *testing.T) {
	if err := refusing(t, http.StatusNotFound, "NoSuchKey").Delete(t.Context(), "data/a"); err != nil {
		t.Error(err)
	}
	if err := refusing(t, http.StatusNotFound, "NoSuchBucket").Delete(t.Context(), "data/a"); err == nil {
		t.Error("a missing bucket is accepted too")
	}
}

func TestBytesAfterTheEndAreNotFound(t *testing.T) {
	if _, err := refusing(t, http.StatusRequestedRangeNotSatisfiable, "InvalidRange").Read(t.Context(), "data/a", 9, 3); !errors.Is(err, ErrNotFound) {
		t.Errorf("got %v", err)
	}
}

func TestAnExpiredTokenIsNamed(t *testing.T) {
	if _, err := refusing(t, http.StatusBadRequest, "ExpiredToken").List(t.Context(), "data/", ""); !strings.Contains(fmt.Sprint(err), "have expired: renew") {
		t.Errorf("got %v", err)
	}
}

func TestThrottlingIsRetried(t *testing.T) {
	var requests atomic.Int32
	s3 := newS3(t, v1beta1.S3Destination{}, func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) <= 4 {
			w.WriteHeader(http.StatusTooManyRequests)
			return
		}
		http.ServeContent(w, r, "", time.Unix(1, 0), strings.NewReader("hello"))
	})
	reader := Retrying{Reader: s3, Patience: time.Minute, Notify: func(error) {}}
	if data, err := reader.Read(t.Context(), "data/a", 1, 3); string(data) != "ell" {
		t.Errorf("got %q, %v", data, err)
	}
	if _, err := reader.Read(t.Context(), "catalog/rewritten", 0, 9); !errors.Is(err, ErrNotFound) {
		t.Errorf("a file that has shrunk: %v", err)
	}
}

func TestAStallIsRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var attempts int
		_, err := retry(t.Context(), Retrying{Patience: time.Minute, Notify: func(error) {}}, func() (int, error) {
			attempts++
			if attempts > 1 {
				return 0, nil
			}
			time.Sleep(RequestTimeout)
			return 0, transient{context.DeadlineExceeded}
		})
		if err != nil {
			t.Error(err)
		}
	})
}

// Signing a URL sends no request.
func TestAnExplicitEndpointIsKept(t *testing.T) {
	for _, host := range []string{"s3.eu-west-1.amazonaws.com", "s3.dualstack.eu-west-1.amazonaws.com"} {
		s3 := newS3(t, v1beta1.S3Destination{Endpoint: "https://" + host}, nil)
		if address, err := s3.client.PresignedGetObject(t.Context(), "backups", "a", time.Minute, nil); err != nil || address.Host != "backups."+host {
			t.Errorf("%s has become %v (%v)", host, address, err)
		}
	}
}

func TestUploadsAskForEncryption(t *testing.T) {
	for want, spec := range map[string]v1beta1.S3Destination{
		"//hello": {}, "AES256//hello": {ServerSideEncryption: "AES256"}, "aws:kms/key/hello": {ServerSideEncryption: "aws:kms", KMSKeyID: "key"},
	} {
		s3 := newS3(t, spec, func(_ http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if got := fmt.Sprintf("%s/%s/%s", r.Header.Get("X-Amz-Server-Side-Encryption"), r.Header.Get("X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id"), body); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
		if err := s3.Write(t.Context(), "data/a", []byte("hel"), nil, []byte("lo")); err != nil {
			t.Error(err)
		}
	}
}

func TestARefusedRoleIsNamed(t *testing.T) {
	t.Setenv("AWS_ROLE_ARN", "arn:aws:iam::1:role/backup")
	s3 := newS3(t, v1beta1.S3Destination{ServiceAccountName: "backup"}, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	if _, err := s3.List(t.Context(), "data/", ""); !strings.Contains(fmt.Sprint(err), "cannot assume arn:aws:iam::1:role/backup") {
		t.Errorf("got %v", err)
	}
}

func TestPartsReadAsOneFile(t *testing.T) {
	if err := iotest.TestReader(join([][]byte{nil, []byte("abc"), nil, []byte("d"), []byte("efgh")}), []byte("abcdefgh")); err != nil {
		t.Error(err)
	}
}

func TestAnArchivedFileIsNeitherLostNorDenied(t *testing.T) {
	if _, err := refusing(t, http.StatusForbidden, "InvalidObjectState").Read(t.Context(), "data/a", 0, 3); !errors.Is(err, ErrArchived) {
		t.Errorf("got %v", err)
	}
}
