package backupclient

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/task"
)

func TestParseSource(t *testing.T) {
	type access = v1beta1.S3Destination
	const malformed = "must be s3://BUCKET/PREFIX"
	secret := access{SecretName: "s3"}
	for _, c := range []struct {
		from          string
		access        access
		want, refusal string
	}{
		{from: "s3://backups", access: secret, want: "s3://backups"},
		{from: "s3://backups.example.com/kafka/orders/", access: access{ServiceAccountName: "backup"}, want: "s3://backups.example.com/kafka/orders"},
		{from: "s3://backups/", access: access{SecretName: "s3", Endpoint: "http://s3.storage:9000/"}, want: "s3://backups"},
		{from: "pvc://backup/orders", want: "pvc://backup/orders"},
		{from: "backups/orders", access: secret, refusal: malformed},
		{from: "https://backups.s3.example.com/orders", access: secret, refusal: malformed},
		{from: "s3:///orders", access: secret, refusal: malformed},
		{from: "s3://backups?region=eu-west-1", access: secret, refusal: malformed},
		{from: "s3://key:secret@backups/orders", access: secret, refusal: malformed},
		{from: "s3://s3.storage:9000/backups", access: secret, refusal: malformed},
		{from: "s3://backups/orders/*", access: secret, refusal: malformed},
		{from: "pvc://backup/../orders", refusal: malformed},
		{from: "s3://backups", refusal: "add --secret"},
		{from: "s3://backups", access: access{SecretName: "s3", Endpoint: "s3.example.com"}, refusal: "--endpoint must be a URL"},
		{from: "pvc://backup", access: secret, refusal: "apply only to s3://"},
	} {
		d, err := ParseSource(c.from, c.access)
		if err == nil && task.LocationOf(d) != c.want || err != nil && (c.refusal == "" || !strings.Contains(err.Error(), c.refusal)) {
			t.Errorf("%s %+v: got %+v %+v, %v", c.from, c.access, d.S3, d.Volume, err)
		}
	}
}

func TestParseTime(t *testing.T) {
	want := time.Date(2027, 3, 1, 14, 5, 0, 0, time.UTC)
	for _, text := range []string{
		"2027-03-01T14:05:00Z", "2027-03-01t14:05:00z", "2027-03-01T14:05:00.000Z", "2027-03-01T14:05Z", " 2027-03-01 14:05:00Z\n",
		"2027-03-01T15:05:00+01:00", "2027-03-01T09:05:00-0500", "2027-03-01 15:05:00 +0100", "2027-03-01 15:05:00 +01:00",
		"2027-03-01 14:05 UTC", "2027-03-01 14:05:00 utc", "2027-03-01 15:05:00+01",
	} {
		if got, err := ParseTime(text); err != nil || !got.Equal(want) {
			t.Errorf("%q: got %s, %v", text, got, err)
		}
	}
	for _, text := range []string{
		"2027-03-01T14:05:00", "2027-03-01", "14:05Z", "2027-03-01 15:05:00 CET", "2027-02-30T14:05:00Z", "1803909900", "1h", " ",
		"0001-01-01T00:00:00Z", // an unset time, which would select the latest checkpoint
	} {
		if got, err := ParseTime(text); !strings.Contains(fmt.Sprint(err), "with its zone") {
			t.Errorf("%q: got %s, %v", text, got, err)
		}
	}
}

func TestCheckTopics(t *testing.T) {
	for names, isValid := range map[[2]string]bool{
		{"", ""}: true, {"shop.Orders_v2", "orders-restored"}: true,
		{"a b", ""}: true, {"a b", "copy"}: false, {"", "copy"}: false, {"a,b", ""}: false, {"orders-*", ""}: false, {"a", "my copy"}: false,
	} {
		if err := CheckTopics(strings.Fields(names[0]), names[1]); (err == nil) != isValid {
			t.Errorf("%q: got %v", names, err)
		}
	}
}
