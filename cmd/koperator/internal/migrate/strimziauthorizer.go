package migrate

import (
	"fmt"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const needsAuthorizer = "no node starts until spec.plugins has the authorizer's jars, and its policy must use the new user names: see docs/security.md#authorization"

// opaProperties maps the fields of Strimzi's opa type to the plugin's properties.
var opaProperties = map[string]string{
	"url": "opa.authorizer.url", "allowOnError": "opa.authorizer.allow.on.error", "enableMetrics": "opa.authorizer.metrics.enabled",
	"initialCacheCapacity": "opa.authorizer.cache.initial.capacity", "maximumCacheSize": "opa.authorizer.cache.maximum.size",
}

// strimziPrincipalBuilder takes the builder of a custom authorizer out of config, where it would be reported as left out.
func strimziPrincipalBuilder(kafka *field) v1beta1.JavaClass {
	config := kafka.get("config")
	if kafka.get("authorization", "type").peek() != "custom" || !config.isMap() {
		return ""
	}
	builder := config.get("principal.builder.class")
	builder.replace("it is now spec.authorization.principalBuilderClass, and applies only to client listeners")
	config.children = slices.DeleteFunc(config.children, func(c *field) bool { return c == builder })
	return v1beta1.JavaClass(builder.text())
}

func strimziAuthorization(spec *v1beta1.KafkaClusterSpec, f *field, builder v1beta1.JavaClass) {
	switch kind := f.get("type"); kind.peek() {
	case "simple":
		kind.handled = true // Kafka's own authorizer is the default.
	case "custom":
		kind.skip(Risk, needsAuthorizer)
		spec.Authorization = &v1beta1.Authorization{PrincipalBuilderClass: builder, Authorizer: &v1beta1.Authorizer{
			ClassName: v1beta1.JavaClass(f.get("authorizerClass").required().text()), SupportsACLs: f.get("supportsAdminApi").isTrue(),
		}}
	case "opa":
		strimziOPA(spec, f)
	case "keycloak":
		kind.leaveOut("Keycloak's authorizer also needs Strimzi's OAuth library on the listeners, so Kafka's ACLs apply instead: see docs/security.md#authorization")
	}
}

func strimziOPA(spec *v1beta1.KafkaClusterSpec, f *field) {
	if strings.ContainsAny(f.get("url").required().peek(), "@?$") {
		f.get("type").handled = true
		f.get("url").leaveOut("it may contain a secret, so Kafka's ACLs apply instead: see docs/security.md#authorization")
		return
	}
	f.get("type").skip(Risk, needsAuthorizer)
	spec.Authorization = &v1beta1.Authorization{Authorizer: &v1beta1.Authorizer{ClassName: "org.openpolicyagent.kafka.OpaAuthorizer"}}
	for _, entry := range f.entries() {
		if key := opaProperties[entry.key]; key != "" && entry.exists() {
			spec.Config[key] = v1beta1.ConfigValue(entry.text())
		}
	}
	if expiry := f.get("expireAfterMs"); expiry.exists() {
		spec.Config["opa.authorizer.cache.expire.after.seconds"] = v1beta1.ConfigValue(fmt.Sprint(expiry.number(0) / 1000))
	}
}
