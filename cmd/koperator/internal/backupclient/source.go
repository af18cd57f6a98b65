package backupclient

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/records"
)

var (
	validName     = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]*$`)
	validPath     = regexp.MustCompile(`^([a-zA-Z0-9_=-][a-zA-Z0-9._=-]*(/|$))*$`)
	validEndpoint = regexp.MustCompile(`^https?://[^/@?# ]+/?$`)
	validTopic    = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,249}$`)
)

// ParseSource reads --from. access has the flags that apply to S3.
func ParseSource(from string, access v1beta1.S3Destination) (v1beta1.BackupDestination, error) {
	scheme, rest, _ := strings.Cut(from, "://")
	name, dir, _ := strings.Cut(rest, "/")
	dir = strings.Trim(dir, "/")
	isKnownScheme := scheme == "s3" || scheme == "pvc"
	switch {
	case !validName.MatchString(name) || !isKnownScheme || !validPath.MatchString(dir):
		return v1beta1.BackupDestination{}, fmt.Errorf("--from %q must be s3://BUCKET/PREFIX or pvc://CLAIM/PATH", from)
	case scheme == "pvc" && access != v1beta1.S3Destination{}:
		return v1beta1.BackupDestination{}, errors.New("--endpoint, --region, --secret and --service-account apply only to s3://")
	case scheme == "pvc":
		return v1beta1.BackupDestination{Volume: &v1beta1.VolumeDestination{ClaimName: name, Path: v1beta1.BackupPath(dir)}}, nil
	case access.Endpoint != "" && !validEndpoint.MatchString(access.Endpoint):
		return v1beta1.BackupDestination{}, errors.New("--endpoint must be a URL without a path or credentials, such as https://s3.example.com")
	case access.SecretName == "" && access.ServiceAccountName == "":
		return v1beta1.BackupDestination{}, errors.New("add --secret, for a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or --service-account")
	}
	access.Bucket, access.Prefix = name, v1beta1.BackupPath(dir)
	return v1beta1.BackupDestination{S3: &access}, nil
}

// ParseTime reads --time. It requires a time zone, because a guess could restore the wrong hour.
func ParseTime(text string) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	if at, isValid := records.ParseZonedTime(text); isValid {
		return at, nil
	}
	return time.Time{}, fmt.Errorf("--time %q must be a date and time with its zone, such as 2027-03-01T14:05:00Z or 2027-03-01T15:05:00+01:00", text)
}

// CheckTopics validates --topic and --into.
func CheckTopics(topics []string, into string) error {
	if len(topics) != 1 && into != "" {
		return errors.New("--into needs --topic, with exactly one topic")
	}
	if into != "" {
		topics = append(slices.Clone(topics), into)
	}
	for _, name := range topics {
		if !validTopic.MatchString(name) {
			return fmt.Errorf("%q is not the name of one topic: use only letters, digits, '.', '_' and '-'", name)
		}
	}
	return nil
}
