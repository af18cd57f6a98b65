package serverproperties

import (
	"regexp"
	"strings"
)

var (
	storageCredential = regexp.MustCompile(`^rsm\.config\..*(?i:password|secret|token|(secret|secret.access|account).?key|connection.string|credentials.json|jaas.config)$`)
	// placeholder is a value that a config provider replaces (KIP-421).
	placeholder = regexp.MustCompile(`^\$\{[^}]+:[^}]+\}$`)
)

// StorageCredentialAdvice is the fix for what IsStorageCredential finds.
const StorageCredentialAdvice = "config is stored in a ConfigMap: put the value into a Secret, and write secretName: NAME and secretConfig: {PROPERTY: KEY} in spec.tieredStorage"

const pluginSecretFix = "write ${env:VARIABLE} instead, and set that variable from a Secret: see docs/kafkacluster.md#secrets"

func secretAdvice(key string) string {
	if strings.HasPrefix(key, "rsm.config.") {
		return StorageCredentialAdvice
	}
	return "config is stored in a ConfigMap: " + pluginSecretFix
}

// IsStorageCredential finds the secrets that spec.tieredStorage has never run with, so that even a stored one can be refused.
func IsStorageCredential(key, value string) bool {
	return storageCredential.MatchString(key) && !placeholder.MatchString(value)
}
