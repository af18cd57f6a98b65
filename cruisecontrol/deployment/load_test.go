package deployment

import (
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/cruisecontrol/internal/samples"
)

func TestFirstWindowOfAnExternalCruiseControlLastsItsHour(t *testing.T) {
	kc := &v1beta1.KafkaCluster{}
	kc.Spec.CruiseControl = &v1beta1.CruiseControl{External: &v1beta1.ExternalCruiseControl{URL: "https://example.com"}}
	limits, end := LimitsOf(kc), time.Unix(1_800_000_000, 0)
	facts := samples.Facts{Now: end.Add(59 * time.Minute), Windows: client.Windows{end.UnixMilli(): 1}, Window: limits.Window, MinCoverage: limits.MinCoverage}
	if problem := samples.Check(facts); problem.Reason != "" {
		t.Error(problem.Message)
	}
}
