package desired

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
	networkingv1ac "k8s.io/client-go/applyconfigurations/networking/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/networkpolicy"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/serverproperties"
)

const (
	// tieredOrigin must not change: HasTieredStorage finds it in stored files.
	tieredOrigin   = "spec.tieredStorage"
	tieredProperty = "remote.log.storage.system.enable"

	storageManagerClass   = "remote.log.storage.manager.class.name"
	storageManagerPrefix  = "rsm.config."
	metadataManagerPrefix = "rlmm.config.remote.log.metadata."
)

// HasTieredStorage reports whether a node's ConfigMap was written from a spec with tieredStorage.
func HasTieredStorage(configMap map[string]string) bool {
	return strings.Contains(configMap[PropertiesKey], ownOrigin+tieredOrigin+"\n")
}

// WantsTieredStorage reports whether the spec enables tiered storage on a node, if only through config.
func WantsTieredStorage(kc *v1beta1.KafkaCluster, node *Node) bool {
	return kc.Spec.TieredStorage != nil || slices.ContainsFunc(node.Config, func(p properties.Property) bool {
		return p.Key == tieredProperty && strings.EqualFold(strings.TrimSpace(p.Value), "true")
	})
}

// tieredProperties set up the plugin and Kafka's topic-based metadata manager. The manager connects with the node's certificate, so it
// is a super user. Like the Raft client, it keeps that certificate until the restart that follows each renewal.
func tieredProperties(kc *v1beta1.KafkaCluster, node *Node) []properties.Property {
	tiered := kc.Spec.TieredStorage
	if tiered == nil {
		return nil
	}
	all := []properties.Property{own(tieredProperty, "true", tieredOrigin)}
	if !node.IsBroker() {
		return all // a controller needs it to accept tiered topics
	}
	const client = metadataManagerPrefix + "common.client."
	all = append(all,
		own(storageManagerClass, string(tiered.ClassName), tieredOrigin),
		own("remote.log.storage.manager.impl.prefix", storageManagerPrefix, tieredOrigin),
		own("remote.log.metadata.manager.impl.prefix", "rlmm.config.", tieredOrigin),
		own("remote.log.metadata.manager.listener.name", replicationListener, tieredOrigin),
		own(client+"bootstrap.servers", reporterAddresses(kc, node), tieredOrigin), // the broker exits if no address resolves
		own(client+"security.protocol", "SSL", tieredOrigin),
		own(client+"ssl.keystore.type", "PEM", tieredOrigin),
		own(client+"ssl.keystore.location", keyStoreFile, tieredOrigin),
		own(client+"ssl.truststore.type", "PEM", tieredOrigin),
		own(client+"ssl.truststore.location", trustStoreFile, tieredOrigin),
	)
	if tiered.Plugin != "" {
		all = append(all, own("remote.log.storage.manager.class.path", jarsOf(tiered.Plugin), tieredOrigin))
	}
	return append(all, pluginProperties(tiered)...)
}

// pluginProperties accepts names with their prefix too, which is how plugins document them.
func pluginProperties(tiered *v1beta1.TieredStorage) (all []properties.Property) {
	add := func(name, value string) {
		all = append(all, own(storageManagerPrefix+strings.TrimPrefix(name, storageManagerPrefix), value, tieredOrigin))
	}
	for _, name := range slices.Sorted(maps.Keys(tiered.Config)) {
		add(name, string(tiered.Config[name]))
	}
	for _, name := range slices.Sorted(maps.Keys(tiered.SecretConfig)) {
		add(name, placeholder(credentialsPath, credentialFile(tiered.SecretName, tiered.SecretConfig[name])))
	}
	return all
}

// tieredDefaults can be overridden in config. The replication changes together with that of the other internal topics, so it causes no
// restart of its own.
func tieredDefaults(kc *v1beta1.KafkaCluster, node *Node) []properties.Property {
	if kc.Spec.TieredStorage == nil || !node.IsBroker() {
		return nil
	}
	factor, inSync := replication(kc)
	return []properties.Property{
		own(metadataManagerPrefix+"topic.replication.factor", factor, "default"),
		own(metadataManagerPrefix+"topic.min.isr", inSync, "default"),
		// By default, a broker exits if it cannot create the topic within two minutes, and other brokers may take longer to start.
		own(metadataManagerPrefix+"initialization.retry.max.timeout.ms", "86400000", "default"),
		own(metadataManagerPrefix+"initialization.retry.interval.ms", "2000", "default"),
	}
}

var propertyName = regexp.MustCompile(`^[\w.-]{1,256}$`)

// CheckTieredStorage finds credentials that would end up in a ConfigMap, and properties with two values.
func CheckTieredStorage(kc *v1beta1.KafkaCluster, node *Node) (problems []serverproperties.Problem) {
	if kc.Spec.TieredStorage == nil {
		return nil
	}
	for _, p := range node.Config {
		if serverproperties.IsStorageCredential(p.Key, p.Value) {
			problems = append(problems, serverproperties.Problem{Key: p.Key, Message: serverproperties.StorageCredentialAdvice})
		}
	}
	values := properties.Values(node.Config)
	for _, p := range tieredProperties(kc, node) {
		var message string
		switch other, isSet := values[p.Key]; {
		case !propertyName.MatchString(p.Key):
			message = "a property name in spec.tieredStorage may contain only letters, digits, '.', '_' and '-', and at most 256 characters"
		case serverproperties.IsStorageCredential(p.Key, p.Value):
			message = serverproperties.StorageCredentialAdvice
		case isSet && other != p.Value:
			message = "spec.tieredStorage already sets it to another value: remove it from config"
		}
		if values[p.Key] = p.Value; message != "" {
			problems = append(problems, serverproperties.Problem{Key: p.Key, Message: message})
		}
	}
	return problems
}

// TieredStorageWarnings warn that Aiven's plugin may be too old for the Kafka version. It is not refused, because only the tag of an image
// hints at the plugin's version.
func TieredStorageWarnings(kc *v1beta1.KafkaCluster) []string {
	tiered := kc.Spec.TieredStorage
	if tiered == nil || !strings.HasPrefix(string(tiered.ClassName), "io.aiven.") || !isAtLeast(kc.Spec.Version, 4, 4) {
		return nil
	}
	for _, plugin := range kc.Spec.Plugins {
		image, _, _ := strings.Cut(plugin.Image, "@")
		_, tag, _ := strings.Cut(path.Base(image), ":")
		if plugin.Name == tiered.Plugin && isAtLeast(tag, 1, 2) {
			return nil
		}
	}
	return []string{"spec.tieredStorage: Aiven's plugin needs version 1.2 or later on Kafka 4.4: " +
		"if a broker exits with NoClassDefFoundError, upgrade the plugin; tag its image with that version to end this warning"}
}

func isAtLeast(release string, major, minor uint) bool {
	parsed, err := version.ParseGeneric(release)
	return err == nil && parsed.AtLeast(version.MajorMinor(major, minor))
}

// AllowEgress opens ports at any address, if a policy restricts egress. A NetworkPolicy cannot name an object store's host.
func AllowEgress(policy *networkingv1ac.NetworkPolicyApplyConfiguration, ports []int32) *networkingv1ac.NetworkPolicyApplyConfiguration {
	if len(policy.Spec.Egress) > 0 {
		for _, port := range ports {
			policy.Spec.WithEgress(networkingv1ac.NetworkPolicyEgressRule().WithPorts(networkpolicy.Port(port)))
		}
	}
	return policy
}
