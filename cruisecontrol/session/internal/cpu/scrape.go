package cpu

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"sync"

	"github.com/go-resty/resty/v2"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"golang.org/x/sync/errgroup"
	"k8s.io/utils/clock"

	"koperator.dev/koperator/internal/jmxexporter"
)

const (
	metricName = "process_cpu_seconds_total"
	// parallel leaves time for the others while a rack of brokers hangs.
	parallel = 64
	// maxResponse allows for an exporter that ignores the filter.
	maxResponse = 8 << 20
)

// Scraper reads the exporters of one cluster.
type Scraper struct {
	Access jmxexporter.Access
	Dialer func(ctx context.Context, network, address string) (net.Conn, error)
	Clock  clock.PassiveClock
}

// Read scrapes the brokers at these hosts. If some fail, the others come with the first error.
func (s Scraper) Read(ctx context.Context, hosts map[int32]string) (map[int32]Reading, error) {
	transport := &http.Transport{TLSClientConfig: s.Access.TLS, DialContext: s.Dialer, DisableKeepAlives: true}
	client := resty.New().SetTransport(transport).SetRedirectPolicy(resty.NoRedirectPolicy()).SetResponseBodyLimit(maxResponse).
		SetBasicAuth(s.Access.Username, s.Access.Password)
	var (
		group    errgroup.Group
		mu       sync.Mutex
		readings = make(map[int32]Reading, len(hosts))
	)
	group.SetLimit(parallel)
	for id, host := range hosts {
		group.Go(func() error {
			seconds, err := scrape(ctx, client, host)
			if err != nil {
				return fmt.Errorf("scraping broker %d: %w", id, err)
			}
			mu.Lock()
			defer mu.Unlock()
			readings[id] = Reading{At: s.Clock.Now(), Seconds: seconds}
			return nil
		})
	}
	err := group.Wait()
	return readings, err
}

func scrape(ctx context.Context, client *resty.Client, host string) (float64, error) {
	url := "https://" + net.JoinHostPort(host, strconv.Itoa(jmxexporter.Port)) + "/metrics"
	response, err := client.R().SetContext(ctx).SetQueryParam("name[]", metricName).Get(url)
	if err != nil {
		return 0, err
	}
	if !response.IsSuccess() {
		return 0, errors.New(response.Status())
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(response.Body()))
	if err != nil {
		return 0, fmt.Errorf("parsing the response: %w", err)
	}
	series := families[metricName].GetMetric()
	if len(series) != 1 || series[0].GetCounter() == nil {
		return 0, errors.New("the response has no counter " + metricName)
	}
	return series[0].GetCounter().GetValue(), nil
}
