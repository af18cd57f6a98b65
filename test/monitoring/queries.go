package monitoring

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// sample is a series in Prometheus' answer, with its time and value.
type sample struct {
	Metric map[string]string
	Value  [2]any
}

// samples evaluates an expression now. It asks through the API server.
func (s *Stack) samples(ctx context.Context, expr string) ([]sample, error) {
	body, err := s.Clientset.CoreV1().Services(s.Namespace).ProxyGet("http", "prometheus", "web", "/api/v1/query", map[string]string{"query": expr}).DoRaw(ctx)
	if err != nil {
		return nil, fmt.Errorf("asking Prometheus for %s: %w %s", expr, err, body)
	}
	var answer struct{ Data struct{ Result []sample } }
	if err := json.Unmarshal(body, &answer); err != nil {
		return nil, fmt.Errorf("reading the answer of Prometheus: %w", err)
	}
	return answer.Data.Result, nil
}

// Query returns the labels of the series that an expression has now.
func (s *Stack) Query(ctx context.Context, expr string) ([]map[string]string, error) {
	samples, err := s.samples(ctx, expr)
	var series []map[string]string
	for _, result := range samples {
		series = append(series, result.Metric)
	}
	return series, err
}

// Value returns the current value of an expression that has one series.
func (s *Stack) Value(ctx context.Context, expr string) (float64, error) {
	samples, err := s.samples(ctx, expr)
	if err != nil {
		return 0, err
	}
	if len(samples) != 1 {
		return 0, fmt.Errorf("%s has %d series instead of one", expr, len(samples))
	}
	return strconv.ParseFloat(fmt.Sprint(samples[0].Value[1]), 64)
}

// Empty returns those of the expressions that have had no number during the last half hour.
func (s *Stack) Empty(ctx context.Context, exprs []string) ([]string, error) {
	var empty []string
	for _, expr := range exprs {
		series, err := s.Query(ctx, "count_over_time((("+expr+") > -Inf)[1h:5s])") // NaN is not greater
		if err != nil {
			return exprs, err
		}
		if len(series) == 0 {
			empty = append(empty, expr)
		}
	}
	return empty, nil
}

var (
	metricName = regexp.MustCompile(`\b(kafka_(server|controller|network|log)|koperator|kubelet|envoy|jvm|process|controller_runtime)_\w+`)
	// optionalMetric exists only with a plugin for tiered storage, with certificates of the user's own, or with a backup, a restore, a connector,
	// a storage budget, measured users or a lost topic.
	optionalMetric = regexp.MustCompile(`kafka_server_brokertopicmetrics_remote|_certificate_warn_after_timestamp_seconds|koperator_cluster_listener_fallback|koperator_cluster_lost_topics|koperator_backup_|koperator_restore_|koperator_connector_|koperator_storage_budget_|kafka_server_quota_byte_rate`)
	// labelValues is how Grafana finds the values of a variable.
	labelValues = regexp.MustCompile(`^label_values\((.+)}, (\w+)\)$`)
)

// Expressions are what must have data: the queries of all dashboards, and the metrics of all rules. Optional metrics are left out.
// TestRealKafkaTieredStorageMetrics checks those of tiered storage.
func (s *Stack) Expressions() ([]string, error) {
	rules, rulesErr := s.shippedRules()
	exprs, err := s.dashboardQueries()
	for _, rule := range rules {
		exprs = append(exprs, metricName.FindAllString(rule.Expr, -1)...)
	}
	exprs = slices.DeleteFunc(exprs, optionalMetric.MatchString)
	slices.Sort(exprs)
	return slices.Compact(exprs), errors.Join(rulesErr, err)
}

type dashboard struct {
	Panels     []struct{ Targets []struct{ Expr string } }
	Templating struct {
		List []struct{ Name, Type, Query, AllValue string }
	}
}

func (s *Stack) dashboardQueries() ([]string, error) {
	files, _ := filepath.Glob(filepath.Join(s.Root, "config", "grafana", "*.json"))
	if len(files) == 0 {
		return nil, errors.New("config/grafana has no dashboards")
	}
	var exprs []string
	for _, file := range files {
		var d dashboard
		if err := read(file, &d); err != nil {
			return nil, err
		}
		exprs = append(exprs, d.queries(map[string]string{"namespace": s.Namespace, "cluster": s.Cluster})...)
	}
	return exprs, nil
}

// queries are those of the variables and panels, as Grafana sends them. Variables that are not chosen have the value All.
func (d *dashboard) queries(chosen map[string]string) []string {
	var exprs []string
	values := []string{"$__rate_interval", "1m"}
	for _, variable := range d.Templating.List {
		if variable.Type == "query" {
			exprs = append(exprs, labelValues.ReplaceAllString(variable.Query, `$1, $2!=""}`))
			values = append(values, "$"+variable.Name, cmp.Or(chosen[variable.Name], variable.AllValue))
		}
	}
	for _, panel := range d.Panels {
		for _, target := range panel.Targets {
			exprs = append(exprs, target.Expr)
		}
	}
	replacer := strings.NewReplacer(values...)
	for i := range exprs {
		exprs[i] = replacer.Replace(exprs[i])
	}
	return exprs
}
