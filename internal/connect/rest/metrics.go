package rest

import (
	"bytes"
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"koperator.dev/koperator/internal/connect"
	"koperator.dev/koperator/internal/jmxexporter"
)

// taskSeries are those of internal/jmxexporter/connect.yaml that the status needs.
var taskSeries = map[string]func(m *connect.TaskMetrics, value int64){
	"kafka_connect_source_task_source_record_write_total":       func(m *connect.TaskMetrics, v int64) { m.Records = v },
	"kafka_connect_source_task_source_record_active_count":      func(m *connect.TaskMetrics, v int64) { m.Unsent = v },
	"kafka_connect_sink_task_sink_record_read_total":            func(m *connect.TaskMetrics, v int64) { m.Records = v },
	"kafka_connect_sink_task_partition_count":                   func(m *connect.TaskMetrics, v int64) { m.Partitions = v },
	"kafka_connect_sink_task_last_poll_seconds_ago":             func(m *connect.TaskMetrics, v int64) { m.SincePoll = time.Duration(v) * time.Second },
	"kafka_connect_task_error_deadletterqueue_produce_requests": func(m *connect.TaskMetrics, v int64) { m.DeadLetters = v },
	"kafka_connect_task_error_deadletterqueue_produce_failures": func(m *connect.TaskMetrics, v int64) { m.LostDeadLetters = v },
	"kafka_connect_task_error_last_error_timestamp": func(m *connect.TaskMetrics, v int64) {
		if v > 0 {
			m.LastFailure = time.UnixMilli(v)
		}
	},
}

var metricsPath = "/metrics?" + url.Values{"name[]": slices.Sorted(maps.Keys(taskSeries))}.Encode()

// Tasks returns those that the worker's process has now.
func (c *Client) Tasks(ctx context.Context) (map[connect.TaskID]connect.TaskMetrics, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	text, err := c.send(c.resty.R().SetContext(ctx).SetBasicAuth(c.username, c.password), http.MethodGet, jmxexporter.Port, metricsPath)
	if err != nil {
		return nil, err
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		return nil, errUnreadable
	}
	tasks := map[connect.TaskID]connect.TaskMetrics{}
	for name, set := range taskSeries {
		for _, series := range families[name].GetMetric() {
			id := taskOf(series)
			metrics := tasks[id]
			set(&metrics, valueOf(series))
			tasks[id] = metrics
		}
	}
	return tasks, nil
}

func taskOf(series *dto.Metric) (id connect.TaskID) {
	for _, label := range series.GetLabel() {
		switch label.GetName() {
		case "connector":
			id.Connector = label.GetValue()
		case "task":
			id.ID, _ = strconv.Atoi(label.GetValue())
		}
	}
	return id
}

// valueOf adds three values, of which a series has one.
func valueOf(series *dto.Metric) int64 {
	return int64(series.GetCounter().GetValue() + series.GetGauge().GetValue() + series.GetUntyped().GetValue())
}
