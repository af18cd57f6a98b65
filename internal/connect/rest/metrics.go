package rest

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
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

// Tasks returns those of the named connectors that the worker's process has now. The names must be sorted.
func (c *Client) Tasks(ctx context.Context, connectors []string) (tasks map[connect.TaskID]connect.TaskMetrics, _ error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	request := c.resty.R().SetContext(ctx).SetBasicAuth(c.username, c.password)
	err := c.send(request, http.MethodGet, jmxexporter.Port, metricsPath, func(body io.Reader) (err error) {
		tasks, err = decodeTasks(body, connectors)
		return err
	})
	return tasks, err
}

// decodeTasks parses one line at a time, and only those of taskSeries.
func decodeTasks(body io.Reader, connectors []string) (map[connect.TaskID]connect.TaskMetrics, error) {
	tasks, parser, count := map[connect.TaskID]connect.TaskMetrics{}, expfmt.NewTextParser(model.UTF8Validation), 0
	lines := bufio.NewScanner(body)
	lines.Buffer(nil, maxMetricLine)
	for lines.Scan() {
		name, _, _ := bytes.Cut(lines.Bytes(), []byte("{"))
		set, isWanted := taskSeries[string(name)]
		if !isWanted {
			continue
		}
		families, err := parser.TextToMetricFamilies(strings.NewReader(lines.Text() + "\n"))
		if err != nil {
			return nil, cmp.Or(lines.Err(), err)
		}
		for _, series := range families[string(name)].GetMetric() {
			id := taskOf(series)
			if at, isNamed := slices.BinarySearch(connectors, id.Connector); isNamed {
				id.Connector = connectors[at] // all tasks share that copy
				metrics := tasks[id]
				set(&metrics, int64(series.GetUntyped().GetValue()))
				tasks[id] = metrics
			}
		}
		count++
		if len(tasks) > maxTasksPerWorker || count > maxTasksPerWorker*len(taskSeries) {
			return nil, exceeds("has the metrics of more than %d tasks", maxTasksPerWorker)
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return nil, exceeds("has a line of more than %d KiB", maxMetricLine>>10)
	}
	return tasks, lines.Err()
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
