package kafkafake

import (
	"context"
	"maps"
	"strings"

	"koperator.dev/koperator/internal/kafka"
)

// Settings implements kafka.Admin.
func (k *Kafka) Settings(ctx context.Context, node int32, loggers []string) (settings kafka.Settings, err error) {
	err = k.call(ctx, "Settings", nodeName(node), func() error {
		if err := k.canConfigure(node); err != nil {
			return err
		}
		settings.Properties = InEffect(k.state.Files[node], k.state.Configs[kafka.ClusterWide], k.state.Configs[node])
		settings.LogLevels = map[string]string{}
		for _, logger := range loggers {
			if level, isKnown := k.state.LogLevels[node][logger]; isKnown {
				settings.LogLevels[logger] = level
			}
		}
		return nil
	})
	return settings, err
}

// InEffect overlays the levels of a node's configuration. Unlike Kafka, it knows no defaults.
func InEffect(file, clusterWide, own map[string]string) map[string]kafka.Setting {
	settings := map[string]kafka.Setting{}
	for source, values := range []map[string]string{kafka.FromFile: file, kafka.FromCluster: clusterWide, kafka.FromNode: own} {
		for key, value := range values {
			setting := kafka.Setting{Value: value, Source: kafka.Source(source)}
			for _, name := range []string{strings.TrimSuffix(key, ".ms") + ".hours", key} {
				if next, isSet := settings[name]; isSet && next.Source < setting.Source {
					setting.Next.Name, setting.Next.Value = name, next.Value
				}
			}
			settings[key] = setting
		}
	}
	return settings
}

// SetLogLevels implements kafka.Admin.
func (k *Kafka) SetLogLevels(ctx context.Context, node int32, levels map[string]string) error {
	return k.call(ctx, "SetLogLevels", alterationArgs(node, levels, nil), func() error {
		if err := k.canConfigure(node); err != nil {
			return err
		}
		all := map[string]string{}
		maps.Copy(all, k.state.LogLevels[node])
		maps.Copy(all, levels)
		maps.DeleteFunc(all, func(_, level string) bool { return level == "" })
		set(&k.state.LogLevels, node, all)
		return nil
	})
}
