package kafka

import (
	"cmp"
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Source is the level that a property's value comes from. A later one overrides an earlier one.
type Source int

// The levels of a node's configuration (KIP-226).
const (
	FromDefault Source = iota
	FromFile
	FromCluster
	FromNode
)

// Setting is the value of a property on a node. That of a sensitive property is Hidden.
type Setting struct {
	Value  string
	Source Source
	// Next is what takes effect once this value is deleted, if anything. It can have another name and unit, such as log.retention.hours.
	Next struct{ Name, Value string }
}

// Settings are in effect on one node.
type Settings struct {
	// Properties lacks those without a value.
	Properties map[string]Setting
	// LogLevels lacks the loggers that the node does not know.
	LogLevels map[string]string
}

var sources = map[kmsg.ConfigSource]Source{
	kmsg.ConfigSourceStaticBrokerConfig:         FromFile,
	kmsg.ConfigSourceDynamicDefaultBrokerConfig: FromCluster,
	kmsg.ConfigSourceDynamicBrokerConfig:        FromNode,
}

// Settings implements Admin, with one request.
func (c *configAdmin) Settings(ctx context.Context, node int32, loggers []string) (Settings, error) {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	resp, err := c.askNode(ctx, node, func() kmsg.Request { return settingsRequest(node, loggers) }, descriptionError)
	if err != nil {
		return Settings{}, fmt.Errorf("reading the configuration of %s: %w", level(node), err)
	}
	settings := Settings{Properties: map[string]Setting{}, LogLevels: map[string]string{}}
	for _, r := range resp.(*kmsg.DescribeConfigsResponse).Resources {
		for _, entry := range r.Configs {
			settings.add(r.ResourceType, entry)
		}
	}
	return settings, nil
}

func settingsRequest(node int32, loggers []string) kmsg.Request {
	req := describeConfigRequest(node)
	req.IncludeSynonyms = true
	if len(loggers) > 0 {
		req.Resources = append(req.Resources, kmsg.DescribeConfigsRequestResource{
			ResourceType: kmsg.ConfigResourceTypeBrokerLogger, ResourceName: resourceName(node), ConfigNames: loggers,
		})
	}
	return req
}

func (s Settings) add(kind kmsg.ConfigResourceType, entry kmsg.DescribeConfigsResponseResourceConfig) {
	source := sources[entry.Source]
	if entry.Value == nil && source == FromDefault {
		return
	}
	value := *cmp.Or(entry.Value, new(Hidden))
	if kind == kmsg.ConfigResourceTypeBrokerLogger {
		s.LogLevels[entry.Name] = value
		return
	}
	setting := Setting{Value: value, Source: source}
	for _, synonym := range entry.ConfigSynonyms { // in the order of precedence
		if sources[synonym.Source] < source {
			setting.Next.Name, setting.Next.Value = synonym.Name, *cmp.Or(synonym.Value, new(Hidden))
			break
		}
	}
	s.Properties[entry.Name] = setting
}

// SetLogLevels implements Admin. Log levels are not metadata, so only the node itself can change them.
func (c *configAdmin) SetLogLevels(ctx context.Context, node int32, levels map[string]string) error {
	change := ConfigChange{Set: map[string]string{}}
	for logger, value := range levels {
		if value == "" {
			change.Remove = append(change.Remove, logger)
		} else {
			change.Set[logger] = value
		}
	}
	build := func() kmsg.Request {
		req := kmsg.NewPtrIncrementalAlterConfigsRequest()
		req.Resources = append(req.Resources, resourceChange(kmsg.ConfigResourceTypeBrokerLogger, resourceName(node), change))
		return req
	}
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	if _, err := c.askNode(ctx, node, build, func(resp kmsg.Response) error { return alterationError(resp, nil) }); err != nil {
		return fmt.Errorf("setting log levels of %s: %w", level(node), err)
	}
	return nil
}
