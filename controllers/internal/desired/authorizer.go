package desired

import (
	"cmp"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/properties"
)

const (
	standardAuthorizer      = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	defaultPrincipalBuilder = "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder"
)

// CustomAuthorizer returns the class in the spec, or "" for Kafka's own.
func CustomAuthorizer(kc *v1beta1.KafkaCluster) string {
	if a := kc.Spec.Authorization; a != nil && a.Authorizer != nil && a.Authorizer.ClassName != standardAuthorizer {
		return string(a.Authorizer.ClassName)
	}
	return ""
}

// CustomAuthorizerIn returns the class in a node's ConfigMap, or "" for Kafka's own or none.
func CustomAuthorizerIn(data map[string]string) string {
	_, rest, _ := strings.Cut(data[PropertiesKey], "\n"+AuthorizerProperty+"=")
	if class, _, _ := strings.Cut(rest, "\n"); class != standardAuthorizer {
		return class
	}
	return ""
}

// AllowsAll reports whether the spec allows every client everything.
func AllowsAll(kc *v1beta1.KafkaCluster) bool {
	return kc.Spec.Authorization != nil && kc.Spec.Authorization.AllowAll
}

// IgnoresACLs reports whether the spec's authorizer neither stores nor enforces ACLs.
func IgnoresACLs(kc *v1beta1.KafkaCluster) bool {
	return CustomAuthorizer(kc) != "" && !kc.Spec.Authorization.Authorizer.SupportsACLs
}

// IgnoresACLsIn is IgnoresACLs for a node's ConfigMap. Once its authorizer has left the spec, only super.users tells.
func IgnoresACLsIn(kc *v1beta1.KafkaCluster, data map[string]string) bool {
	class := CustomAuthorizerIn(data)
	if class == CustomAuthorizer(kc) {
		return IgnoresACLs(kc)
	}
	return class != "" && strings.Contains(data[PropertiesKey], ";User:"+CruiseControlUser)
}

// authorizerClass gives open controllers an authorizer that can store the allow-all ACLs. The steps of enabling authorization
// then hold for any authorizer, even if the spec changes halfway.
func authorizerClass(kc *v1beta1.KafkaCluster, node *Node) string {
	if node.Authorizer == AuthorizerOpen && IgnoresACLs(kc) {
		return standardAuthorizer
	}
	return cmp.Or(CustomAuthorizer(kc), standardAuthorizer)
}

// principalBuilderProperties keep Kafka's builder on the reserved listeners, so that nodes and the operator keep their
// principals. The custom one has no listener prefix, because Keycloak's authorizer does not start otherwise.
func principalBuilderProperties(kc *v1beta1.KafkaCluster) []properties.Property {
	const key, origin = "principal.builder.class", "spec.authorization"
	if kc.Spec.Authorization == nil || kc.Spec.Authorization.PrincipalBuilderClass == "" {
		return nil
	}
	all := []properties.Property{own(key, string(kc.Spec.Authorization.PrincipalBuilderClass), origin)}
	for _, l := range []listener{{name: controllerListener}, {name: replicationListener}} {
		all = append(all, own(l.prefix()+key, defaultPrincipalBuilder, origin))
	}
	return all
}
