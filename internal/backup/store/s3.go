package store

import (
	"cmp"
	"context"
	"crypto/md5"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/encrypt"
	_ "golang.org/x/crypto/x509roots/fallback" // our images contain no CA bundle

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// RequestTimeout bounds one request, retries included.
const RequestTimeout = 2 * time.Minute

// Keys of the Secret.
const (
	keyID     = "AWS_ACCESS_KEY_ID"
	secretKey = "AWS_SECRET_ACCESS_KEY"
	tokenKey  = "AWS_SESSION_TOKEN"
	caKey     = "ca.crt"
)

// S3 is a destination in a bucket.
type S3 struct {
	endpoint       *url.URL
	options        minio.Options
	isDualStack    bool
	bucket, prefix string
	encryption     encrypt.ServerSide

	mu     sync.Mutex
	client *minio.Client
	// needsRegion means that the client is to be replaced before the first request.
	needsRegion bool
}

// NewS3 reads the credentials from a directory with the files of the Secret.
func NewS3(spec *v1beta1.S3Destination, secretDir string) (*S3, error) {
	secret := func(key string) string {
		value, _ := os.ReadFile(filepath.Join(secretDir, key)) // each key is optional
		return strings.TrimSpace(string(value))
	}
	endpoint, err := url.Parse(cmp.Or(spec.Endpoint, "https://"+globalHost))
	if err != nil {
		return nil, fmt.Errorf("reading the endpoint: %w", err)
	}
	options := minio.Options{Secure: endpoint.Scheme == "https", MaxRetries: 4}
	if options.Creds, err = credentialsOf(spec, secret); err != nil {
		return nil, err
	}
	if options.Transport, err = transportOf(options.Secure, secret(caKey)); err != nil {
		return nil, err
	}
	s := &S3{
		endpoint: endpoint, options: options, bucket: spec.Bucket, prefix: strings.TrimLeft(path.Join("/", string(spec.Prefix))+"/", "/"),
		isDualStack: spec.Endpoint == "" || strings.Contains(endpoint.Host, ".dualstack."),
		needsRegion: spec.Region == "" && endpoint.Hostname() == globalHost,
	}
	if s.client, err = s.newClient(spec.Region); err != nil {
		return nil, err
	}
	s.encryption, err = encryptionOf(spec)
	return s, err
}

func (s *S3) newClient(region string) (*minio.Client, error) {
	options := s.options
	options.Region = region
	client, err := minio.New(s.endpoint.Host, &options)
	if err != nil {
		return nil, fmt.Errorf("reading the endpoint: %w", err)
	}
	// The library would turn any of Amazon's endpoints into the dual-stack one, and so bypass a VPC's interface endpoint.
	client.SetS3EnableDualstack(s.isDualStack)
	return client, nil
}

func encryptionOf(spec *v1beta1.S3Destination) (encrypt.ServerSide, error) {
	switch spec.ServerSideEncryption {
	case "AES256":
		return encrypt.NewSSE(), nil
	case "aws:kms":
		return encrypt.NewSSEKMS(spec.KMSKeyID, nil)
	}
	return nil, nil
}

// workloadIdentity marks its errors, which would look like those of an unreachable bucket.
type workloadIdentity struct{ credentials.IAM }

type identityError struct{ error }

func (w *workloadIdentity) RetrieveWithCredContext(cc *credentials.CredContext) (credentials.Value, error) {
	value, err := w.IAM.RetrieveWithCredContext(cc)
	if err != nil {
		return value, identityError{err}
	}
	return value, nil
}

// credentialsOf never falls back to the worker node's identity, which was not granted for this Pod.
func credentialsOf(spec *v1beta1.S3Destination, secret func(string) string) (*credentials.Credentials, error) {
	switch {
	case secret(keyID) != "" && secret(secretKey) != "":
		return credentials.NewStaticV4(secret(keyID), secret(secretKey), secret(tokenKey)), nil
	case os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE") != "" || os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI") != "":
		return credentials.New(&workloadIdentity{}), nil
	case spec.SecretName != "":
		return nil, fmt.Errorf("there are no S3 credentials: create Secret %s with the keys %s and %s", spec.SecretName, keyID, secretKey)
	}
	return nil, fmt.Errorf("there are no S3 credentials: name a Secret with %s and %s, or a ServiceAccount with a workload identity", keyID, secretKey)
}

func transportOf(isSecure bool, ca string) (http.RoundTripper, error) {
	transport, err := minio.DefaultTransport(isSecure)
	if err != nil {
		return nil, err
	}
	transport.MaxIdleConnsPerHost = connections
	if !isSecure || ca == "" {
		return transport, nil
	}
	transport.TLSClientConfig.RootCAs = x509.NewCertPool()
	if !transport.TLSClientConfig.RootCAs.AppendCertsFromPEM([]byte(ca)) {
		return nil, fmt.Errorf("%s in the S3 Secret has no PEM certificate", caKey)
	}
	return transport, nil
}

func (s *S3) List(ctx context.Context, dir, after string) ([]File, error) {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	client, err := s.regionalClient(ctx)
	if err != nil {
		return nil, s.explain("listing "+dir, err)
	}
	var files []File
	options := minio.ListObjectsOptions{Prefix: s.prefix + dir, MaxKeys: PageSize}
	if after != "" { // SeaweedFS lists nothing after a directory's own name
		options.StartAfter = s.prefix + after
	}
	for object := range client.ListObjectsIter(ctx, s.bucket, options) {
		if object.Err != nil {
			return nil, s.explain("listing "+dir, object.Err)
		}
		if key := strings.TrimPrefix(object.Key, s.prefix); !strings.HasSuffix(key, "/") {
			files = append(files, File{key, object.Size})
		}
		if len(files) == PageSize {
			return files, nil
		}
	}
	return files, s.explain("listing "+dir, ctx.Err()) // a canceled listing just ends
}

func (s *S3) Read(ctx context.Context, key string, position, size int64) ([]byte, error) {
	if size == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	client, err := s.regionalClient(ctx)
	if err != nil {
		return nil, s.explain("reading "+key, err)
	}
	var options minio.GetObjectOptions
	if err := options.SetRange(position, position+size-1); err != nil {
		return nil, err
	}
	body, info, _, err := minio.Core{Client: client}.GetObject(ctx, s.bucket, s.prefix+key, options)
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return nil, fmt.Errorf("%s is %w", key, ErrNotFound)
	}
	if minio.ToErrorResponse(err).Code == "InvalidObjectState" {
		return nil, fmt.Errorf("%s is %w: restore it in S3, and keep lifecycle rules from archiving the backup", key, ErrArchived)
	}
	if minio.ToErrorResponse(err).StatusCode == http.StatusRequestedRangeNotSatisfiable {
		return nil, errShorter(key)
	}
	if err != nil {
		return nil, s.explain("reading "+key, err)
	}
	defer body.Close()
	if info.Size >= 0 && info.Size < size {
		return nil, errShorter(key)
	}
	return readExactly(body, key, size)
}

func (s *S3) Write(ctx context.Context, key string, parts ...[]byte) error {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	client, err := s.regionalClient(ctx)
	if err != nil {
		return s.explain("writing "+key, err)
	}
	sum := md5.New() // a bucket with Object Lock requires it
	for _, part := range parts {
		sum.Write(part)
	}
	content := join(parts)
	options := minio.PutObjectOptions{DisableContentSha256: true, ServerSideEncryption: s.encryption}
	_, err = minio.Core{Client: client}.PutObject(ctx, s.bucket, s.prefix+key, content, content.Size(),
		base64.StdEncoding.EncodeToString(sum.Sum(nil)), "", options)
	return s.explain("writing "+key, err)
}

func (s *S3) Delete(ctx context.Context, key string) error {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	client, err := s.regionalClient(ctx)
	if err != nil {
		return s.explain("deleting "+key, err)
	}
	err = client.RemoveObject(ctx, s.bucket, s.prefix+key, minio.RemoveObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey { // Google Cloud Storage, unlike Amazon, reports a missing key
		return nil
	}
	return s.explain("deleting "+key, err)
}

func (s *S3) explain(action string, err error) error {
	if err == nil {
		return nil
	}
	var advice string
	var unknownCA x509.UnknownAuthorityError
	switch response := minio.ToErrorResponse(err); {
	case errors.As(err, &identityError{}):
		advice = fmt.Sprintf("the Pod cannot assume %s: check that the role trusts its ServiceAccount, and that NetworkPolicies allow STS or the Pod Identity agent",
			cmp.Or(os.Getenv("AWS_ROLE_ARN"), "its IAM role"))
		err = transient{err}
	case response.StatusCode == http.StatusTooManyRequests || response.Code == "SlowDown":
		advice = "S3 is throttling requests"
		err = transient{err}
	case response.StatusCode == http.StatusRequestTimeout || response.Code == "RequestTimeout":
		advice = "a request to S3 has stalled"
		err = transient{err}
	case response.Code == minio.InvalidAccessKeyID || response.Code == minio.SignatureDoesNotMatch:
		advice = fmt.Sprintf("S3 rejects the credentials: correct %s and %s in the Secret", keyID, secretKey)
	case response.Code == "ExpiredToken":
		advice = fmt.Sprintf("the temporary S3 credentials have expired: renew %s, %s and %s in the Secret", keyID, secretKey, tokenKey)
	case isWrongRegion(response):
		advice = fmt.Sprintf("bucket %s is in %s: correct the destination's region, and its endpoint if it has one", s.bucket, describeRegion(response.Region))
	case response.Code == minio.NoSuchBucket:
		advice = fmt.Sprintf("bucket %s does not exist: create it, or correct its name", s.bucket)
	case response.Code == minio.AccessDenied:
		advice = fmt.Sprintf("S3 denies access: check the credentials, and allow ListBucket, GetObject, PutObject and DeleteObject in bucket %s. "+
			"Its policy may require serverSideEncryption, and a KMS key needs kms:GenerateDataKey and kms:Decrypt", s.bucket)
	case errors.As(err, &unknownCA):
		advice = fmt.Sprintf("the certificate of %s is not trusted: add its CA to the Secret as %s", s.endpoint.Host, caKey)
	case response.StatusCode == 0:
		advice = fmt.Sprintf("%s is unreachable: check the endpoint, and that NetworkPolicies allow the connection", s.endpoint)
		err = transient{err}
	case response.StatusCode >= http.StatusInternalServerError:
		advice = fmt.Sprintf("S3 answers with HTTP %d: check the service's health and free space", response.StatusCode)
		err = transient{err}
	default:
		advice = fmt.Sprintf("S3 answers with HTTP %d: check the bucket's region and quota", response.StatusCode)
	}
	return fmt.Errorf("%s (%s: %w)", advice, action, err)
}
