package store

import (
	"bytes"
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
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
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
	client         *minio.Client
	bucket, prefix string
}

// NewS3 reads the credentials from a directory with the files of the Secret.
func NewS3(spec *v1beta1.S3Destination, secretDir string) (*S3, error) {
	secret := func(key string) string {
		value, _ := os.ReadFile(filepath.Join(secretDir, key)) // each key is optional
		return strings.TrimSpace(string(value))
	}
	endpoint, err := url.Parse(cmp.Or(spec.Endpoint, "https://s3.amazonaws.com"))
	if err != nil {
		return nil, fmt.Errorf("reading the endpoint: %w", err)
	}
	options := &minio.Options{Secure: endpoint.Scheme == "https", Region: spec.Region, MaxRetries: 4}
	if options.Creds, err = credentialsOf(spec, secret); err != nil {
		return nil, err
	}
	if options.Transport, err = transportOf(options.Secure, secret(caKey)); err != nil {
		return nil, err
	}
	client, err := minio.New(endpoint.Host, options)
	if err != nil {
		return nil, fmt.Errorf("reading the endpoint: %w", err)
	}
	return &S3{client, spec.Bucket, strings.TrimLeft(path.Join("/", string(spec.Prefix))+"/", "/")}, nil
}

// credentialsOf never falls back to the worker node's identity, which was not granted for this Pod.
func credentialsOf(spec *v1beta1.S3Destination, secret func(string) string) (*credentials.Credentials, error) {
	switch {
	case secret(keyID) != "" && secret(secretKey) != "":
		return credentials.NewStaticV4(secret(keyID), secret(secretKey), secret(tokenKey)), nil
	case os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE") != "" || os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI") != "":
		return credentials.NewIAM(""), nil
	case spec.SecretName != "":
		return nil, fmt.Errorf("there are no S3 credentials: create Secret %s with the keys %s and %s", spec.SecretName, keyID, secretKey)
	}
	return nil, fmt.Errorf("there are no S3 credentials: name a Secret with %s and %s, or a ServiceAccount with a workload identity", keyID, secretKey)
}

func transportOf(isSecure bool, ca string) (http.RoundTripper, error) {
	transport, err := minio.DefaultTransport(isSecure)
	if err != nil || !isSecure || ca == "" {
		return transport, err
	}
	transport.TLSClientConfig.RootCAs = x509.NewCertPool()
	if !transport.TLSClientConfig.RootCAs.AppendCertsFromPEM([]byte(ca)) {
		return nil, fmt.Errorf("%s in the S3 Secret has no PEM certificate", caKey)
	}
	return transport, nil
}

func (s *S3) List(ctx context.Context, dir, after string) ([]File, error) {
	var files []File
	options := minio.ListObjectsOptions{Prefix: s.prefix + dir}
	if after != "" { // SeaweedFS lists nothing after a directory's own name
		options.StartAfter = s.prefix + after
	}
	for object := range s.client.ListObjectsIter(ctx, s.bucket, options) {
		if object.Err != nil {
			return nil, s.explain("listing "+dir, object.Err)
		}
		if key := strings.TrimPrefix(object.Key, s.prefix); !strings.HasSuffix(key, "/") {
			files = append(files, File{key, object.Size})
		}
	}
	return files, ctx.Err() // a canceled listing just ends
}

func (s *S3) Read(ctx context.Context, key string, position, size int64) ([]byte, error) {
	if size == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	var options minio.GetObjectOptions
	if err := options.SetRange(position, position+size-1); err != nil {
		return nil, err
	}
	body, _, _, err := minio.Core{Client: s.client}.GetObject(ctx, s.bucket, s.prefix+key, options)
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return nil, fmt.Errorf("%s is %w", key, ErrNotFound)
	}
	if err != nil {
		return nil, s.explain("reading "+key, err)
	}
	defer body.Close()
	return readExactly(body, key, size)
}

func (s *S3) Write(ctx context.Context, key string, parts ...[]byte) error {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	content := bytes.Join(parts, nil)
	sum := md5.Sum(content) // a bucket with Object Lock requires it
	options := minio.PutObjectOptions{DisableContentSha256: true}
	_, err := minio.Core{Client: s.client}.PutObject(ctx, s.bucket, s.prefix+key, bytes.NewReader(content), int64(len(content)),
		base64.StdEncoding.EncodeToString(sum[:]), "", options)
	return s.explain("writing "+key, err)
}

func (s *S3) Delete(ctx context.Context, key string) error {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	return s.explain("deleting "+key, s.client.RemoveObject(ctx, s.bucket, s.prefix+key, minio.RemoveObjectOptions{}))
}

func (s *S3) explain(action string, err error) error {
	if err == nil {
		return nil
	}
	var advice string
	var unknownCA x509.UnknownAuthorityError
	switch response := minio.ToErrorResponse(err); {
	case response.Code == minio.InvalidAccessKeyID || response.Code == minio.SignatureDoesNotMatch:
		advice = fmt.Sprintf("S3 rejects the credentials: correct %s and %s in the Secret", keyID, secretKey)
	case response.Code == minio.NoSuchBucket:
		advice = fmt.Sprintf("bucket %s does not exist: create it, or correct its name", s.bucket)
	case response.Code == minio.AccessDenied:
		advice = fmt.Sprintf("S3 denies access: check the credentials, and allow ListBucket, GetObject, PutObject and DeleteObject in bucket %s", s.bucket)
	case errors.As(err, &unknownCA):
		advice = fmt.Sprintf("the certificate of %s is not trusted: add its CA to the Secret as %s", s.client.EndpointURL().Host, caKey)
	case response.StatusCode == 0:
		advice = fmt.Sprintf("%s is unreachable: check the endpoint, and that NetworkPolicies allow the connection", s.client.EndpointURL())
		err = transient{err}
	case response.StatusCode >= http.StatusInternalServerError:
		advice = fmt.Sprintf("S3 answers with HTTP %d: check the service's health and free space", response.StatusCode)
		err = transient{err}
	default:
		advice = fmt.Sprintf("S3 answers with HTTP %d: check the bucket's region and quota", response.StatusCode)
	}
	return fmt.Errorf("%s (%s: %w)", advice, action, err)
}
