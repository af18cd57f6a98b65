package rest

import (
	"io"

	"koperator.dev/koperator/internal/connect"
)

// connectorList is one decoding of the list of connectors.
type connectorList struct {
	*decoder
	tasks int
}

func decodeConnectors(body io.Reader) (map[string]connect.Connector, error) {
	list, all := &connectorList{decoder: newDecoder(body, listBudget)}, map[string]connect.Connector{}
	err := list.entries(func(name string) (err error) {
		if len(all) == maxConnectors {
			return exceeds("lists more than %d connectors", maxConnectors)
		}
		if err := list.keep(name); err != nil {
			return err
		}
		all[name], err = list.connector()
		return err
	})
	return all, err
}

func (l *connectorList) connector() (c connect.Connector, _ error) {
	readConfig := func() error {
		c.Info.Config = map[string]string{}
		return l.entries(func(key string) error {
			var value string
			if err := l.text(&value); err != nil {
				return err
			}
			c.Info.Config[key] = value
			return l.keep(key)
		})
	}
	countTask := func() error {
		c.Info.Tasks++
		return l.skip()
	}
	hasFailedTask := false
	readTask := func() error {
		l.tasks++
		if l.tasks > maxTasks {
			return exceeds("lists more than %d tasks", maxTasks)
		}
		task, trace, err := l.instance()
		if err != nil {
			return err
		}
		// All tasks usually fail alike, and the status names only the first.
		if task.State == connect.Failed && !hasFailedTask {
			hasFailedTask, task.Trace = true, trace
		}
		c.Status.Tasks = append(c.Status.Tasks, task)
		return l.keep(task.Trace)
	}
	readConnector := func() error {
		instance, trace, err := l.instance()
		if err != nil {
			return err
		}
		instance.Trace = trace
		c.Status.Connector = instance
		return l.keep(trace)
	}
	err := l.object(fields{
		"info": func() error {
			return l.object(fields{"config": readConfig, "tasks": func() error { return l.array(countTask) }})
		},
		"status": func() error {
			return l.object(fields{"connector": readConnector, "tasks": func() error { return l.array(readTask) }})
		},
	})
	return c, err
}

// instance returns the stack trace apart, and does not count it as kept.
func (l *connectorList) instance() (i connect.Instance, trace string, _ error) {
	err := l.object(fields{
		"id":        func() error { return l.number(&i.ID) },
		"state":     func() error { return l.text((*string)(&i.State)) },
		"worker_id": func() error { return l.text(&i.Worker) },
		"trace":     func() (err error) { trace, err = l.peekText(); return err },
	})
	return i, trace, err
}

func decodeClasses(body io.Reader) (connect.Classes, error) {
	d, classes := newDecoder(body, callBudget), connect.Classes{}
	err := d.array(func() error {
		var class, kind string
		err := d.object(fields{"class": func() error { return d.text(&class) }, "type": func() error { return d.text(&kind) }})
		classes[class] = connect.Kind(kind)
		return err
	})
	return classes, err
}

func decodeValidation(body io.Reader) (properties []connect.Property, _ error) {
	d := newDecoder(body, callBudget)
	readProperty := func() error {
		var p connect.Property
		err := d.object(fields{
			"name":   func() error { return d.text(&p.Name) },
			"errors": func() error { return d.array(func() error { return d.appendText(&p.Errors) }) },
		})
		if p.Name != "" || len(p.Errors) > 0 { // a property that the connector has not validated is null
			properties = append(properties, p)
		}
		return err
	}
	err := d.object(fields{"configs": func() error {
		return d.array(func() error { return d.object(fields{"value": readProperty}) })
	}})
	return properties, err
}

func (d *decoder) appendText(to *[]string) error {
	*to = append(*to, "")
	return d.text(&(*to)[len(*to)-1])
}

// decodeRefusal leaves the message empty if it cannot be read, because the code is enough.
func decodeRefusal(code int, body io.Reader) *connect.Refusal {
	refusal, d := &connect.Refusal{Code: code}, newDecoder(body, callBudget)
	_ = d.object(fields{"message": func() error { return d.text(&refusal.Message) }})
	return refusal
}
