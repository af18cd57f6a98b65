package cpu

import (
	"context"
	"errors"

	"k8s.io/utils/clock"

	"koperator.dev/koperator/internal/jmxexporter"
	"koperator.dev/koperator/internal/jmxexporter/scrape"
)

const metricName = "process_cpu_seconds_total"

// Scraper reads the exporters of one cluster.
type Scraper struct {
	Access jmxexporter.Access
	Dialer scrape.Dialer
	Clock  clock.PassiveClock
}

// Read scrapes the brokers at these hosts. If some fail, the others come with the first error.
func (s Scraper) Read(ctx context.Context, hosts map[int32]string) (map[int32]Reading, error) {
	readings := make(map[int32]Reading, len(hosts))
	err := scrape.Client{Access: s.Access, Dialer: s.Dialer}.Each(ctx, hosts, []string{metricName}, func(id int32, found scrape.Families) error {
		series := found[metricName].GetMetric()
		if len(series) != 1 || series[0].GetCounter() == nil {
			return errors.New("the response has no counter " + metricName)
		}
		readings[id] = Reading{At: s.Clock.Now(), Seconds: series[0].GetCounter().GetValue()}
		return nil
	})
	return readings, err
}
