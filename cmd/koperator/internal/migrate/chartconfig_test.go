package migrate

import (
	"strings"
	"testing"
)

func TestChartVersionOption(t *testing.T) {
	files, stated := []File{{"input", []byte("extraConfig: log.retention.hours=2")}}, options
	for version, isApplied := range map[string]bool{"31": true, "kafka-31.5.0": true, "v32.4.3": false} {
		stated.ChartVersion = version
		if got, err := Translate(files, stated); err != nil || got.HasRisks() || strings.Contains(got.Manifests, "retention") != isApplied {
			t.Errorf("%s: got %v, and:\n%s%s", version, err, got.Manifests, got.Report())
		}
	}
	for _, stated.ChartVersion = range []string{"4.0.0", "latest"} {
		if _, err := Translate(files, stated); err == nil || !strings.Contains(err.Error(), "CHART column") {
			t.Errorf("%s: got %v", stated.ChartVersion, err)
		}
	}
}
