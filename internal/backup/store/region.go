package store

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/minio/minio-go/v7"
)

// globalHost is Amazon's endpoint that names no region.
const globalHost = "s3.amazonaws.com"

// regionalClient returns a client for the bucket's region. On Amazon, the library's own lookup needs s3:GetBucketLocation. Without that
// permission it assumes us-east-1, and it follows no redirect.
func (s *S3) regionalClient(ctx context.Context) (*minio.Client, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.needsRegion {
		return s.client, nil
	}
	region, err := s.lookUpRegion(ctx)
	if err != nil {
		return nil, err
	}
	client, err := s.newClient(region)
	if err != nil {
		return nil, err
	}
	s.client, s.needsRegion = client, false
	return client, nil
}

// lookUpRegion sends an unsigned HeadBucket, as Amazon's SDK does: a redirect or a refusal names the region too. If the answer does not,
// the result is empty, and the library asks for the bucket's location.
func (s *S3) lookUpRegion(ctx context.Context) (string, error) {
	// This name resolves to the bucket's region, so a VPC's gateway endpoint reaches it.
	address := fmt.Sprintf("%s://%s.%s/", s.endpoint.Scheme, s.bucket, globalHost)
	if strings.Contains(s.bucket, ".") { // Amazon's wildcard certificate covers only one label
		address = fmt.Sprintf("%s://%s/%s", s.endpoint.Scheme, globalHost, s.bucket)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodHead, address, nil)
	if err != nil {
		return "", err
	}
	response, err := s.options.Transport.RoundTrip(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	region := response.Header.Get("X-Amz-Bucket-Region")
	if region == "" && response.StatusCode >= http.StatusInternalServerError {
		return "", minio.ErrorResponse{StatusCode: response.StatusCode, Message: "the lookup of the bucket's region has failed"}
	}
	return region, nil
}

// isWrongRegion recognizes Amazon's answers to a request that was sent to another region, or signed for one.
func isWrongRegion(response minio.ErrorResponse) bool {
	switch response.Code {
	case "PermanentRedirect", "TemporaryRedirect", "IllegalLocationConstraintException":
		return true
	case minio.AuthorizationHeaderMalformed: // a malformed key gets this too
		return response.Region != ""
	}
	return false
}

func describeRegion(name string) string {
	if name == "" {
		return "another region"
	}
	return "region " + name
}
