package store

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const deniedCode, malformedCode, optInCode = "AccessDenied", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException"

// amazon is a test double of all of Amazon's endpoints, with one bucket. Its policy is the manual's, without s3:GetBucketLocation.
type amazon struct {
	bucket, region string
	// status and code are what the global endpoint answers, which depends on the region and on the bucket's age.
	status int
	code   string
	// hidesRegion leaves out x-amz-bucket-region, and outages is how many requests fail first.
	hidesRegion      bool
	outages, lookups atomic.Int32
}

func (a *amazon) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	host, key := strings.TrimPrefix(r.Host, a.bucket+"."), strings.TrimPrefix(r.URL.Path, "/"+a.bucket)
	isSignedForRegion := strings.Contains(r.Header.Get("Authorization"), "/"+a.region+"/s3/")
	switch {
	case a.outages.Add(-1) >= 0:
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.Method == http.MethodHead:
		a.lookups.Add(1)
		a.redirect(w, a.status, a.code)
	case r.URL.Query().Has("location") && a.hidesRegion:
		fmt.Fprintf(w, "<LocationConstraint>%s</LocationConstraint>", a.region)
	case r.URL.Query().Has("location"):
		refuse(w, a.status, a.code)
	case !strings.Contains(host, a.region) && a.code == optInCode:
		refuse(w, http.StatusBadRequest, optInCode)
	case !strings.Contains(host, a.region):
		a.redirect(w, http.StatusMovedPermanently, "PermanentRedirect")
	case !isSignedForRegion:
		a.redirect(w, http.StatusBadRequest, malformedCode)
	case r.Method == http.MethodDelete:
		w.WriteHeader(http.StatusNoContent)
	case key == "/":
		fmt.Fprint(w, "<ListBucketResult><Contents><Key>data/a</Key><Size>5</Size></Contents></ListBucketResult>")
	case r.Method == http.MethodGet:
		http.ServeContent(w, r, "", time.Unix(1, 0), strings.NewReader("hello"))
	}
}

func (a *amazon) redirect(w http.ResponseWriter, status int, code string) {
	if !a.hidesRegion {
		w.Header().Set("X-Amz-Bucket-Region", a.region)
	}
	refuse(w, status, code)
}

func refuse(w http.ResponseWriter, status int, code string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", code)
}

// connect returns a destination without an endpoint, all of whose connections go to the test double.
func (a *amazon) connect(t *testing.T, region string) *S3 {
	server, original := httptest.NewTLSServer(a), minio.DefaultTransport
	t.Cleanup(server.Close)
	defer func() { minio.DefaultTransport = original }()
	minio.DefaultTransport = func(bool) (*http.Transport, error) {
		transport := server.Client().Transport.(*http.Transport).Clone()
		transport.TLSClientConfig.ServerName = "example.com"
		transport.DialContext = func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, server.Listener.Addr().String())
		}
		return transport, nil
	}
	s3, err := NewS3(&v1beta1.S3Destination{Bucket: a.bucket, Region: region}, secretWith(t, keyID, secretKey))
	if err != nil {
		t.Fatal(err)
	}
	return s3
}

func operations(ctx context.Context, s3 *S3) map[string]func() error {
	return map[string]func() error{
		"list":   func() error { _, err := s3.List(ctx, "data/", ""); return err },
		"read":   func() error { _, err := s3.Read(ctx, "data/a", 1, 3); return err },
		"write":  func() error { return s3.Write(ctx, "data/a", []byte("hello")) },
		"delete": func() error { return s3.Delete(ctx, "data/a") },
	}
}

func TestAmazonNeedsNoRegion(t *testing.T) {
	for name, a := range map[string]*amazon{
		"the default region": {bucket: "backups", region: "us-east-1", status: http.StatusForbidden, code: deniedCode},
		"another region":     {bucket: "backups", region: "eu-west-1", status: http.StatusForbidden, code: deniedCode},
		"a new bucket":       {bucket: "backups", region: "eu-central-1", status: http.StatusTemporaryRedirect, code: "TemporaryRedirect"},
		"an opt-in region":   {bucket: "backups", region: "af-south-1", status: http.StatusBadRequest, code: optInCode},
		"a name with dots":   {bucket: "kafka.backups", region: "us-west-2", status: http.StatusMovedPermanently, code: "PermanentRedirect"},
		"only its location":  {bucket: "backups", region: "eu-west-1", status: http.StatusForbidden, code: deniedCode, hidesRegion: true},
	} {
		for first := range operations(t.Context(), nil) {
			a.lookups.Store(0)
			all := operations(t.Context(), a.connect(t, ""))
			if err := errors.Join(all[first](), all["list"]()); err != nil || a.lookups.Load() > 1 {
				t.Errorf("%s, %s: %v, after %d lookups", name, first, err, a.lookups.Load())
			}
		}
	}
}

func TestAFailedRegionLookupIsRetried(t *testing.T) {
	a := &amazon{bucket: "backups", region: "eu-west-1", status: http.StatusForbidden, code: deniedCode}
	a.outages.Store(1)
	reader := Retrying{Reader: a.connect(t, ""), Patience: time.Minute, Notify: func(error) {}}
	if data, err := reader.Read(t.Context(), "data/a", 1, 3); string(data) != "ell" {
		t.Errorf("got %q, %v", data, err)
	}
}

func TestAWrongRegionIsNamed(t *testing.T) {
	for want, a := range map[string]*amazon{
		"bucket backups is in region eu-west-1: correct": {bucket: "backups", region: "eu-west-1"},
		"bucket backups is in another region: correct":   {bucket: "backups", region: "af-south-1", code: optInCode},
	} {
		for name, operation := range operations(t.Context(), a.connect(t, "us-west-2")) {
			if err := operation(); !strings.Contains(fmt.Sprint(err), want) || a.lookups.Load() > 0 {
				t.Errorf("%s: got %v, want %s", name, err, want)
			}
		}
	}
	s3 := newS3(t, v1beta1.S3Destination{}, func(w http.ResponseWriter, _ *http.Request) {
		(&amazon{region: "eu-north-1"}).redirect(w, http.StatusBadRequest, malformedCode)
	})
	if err := s3.Delete(t.Context(), "data/a"); !strings.Contains(fmt.Sprint(err), "is in region eu-north-1") {
		t.Errorf("a signature for another region: %v", err)
	}
}
