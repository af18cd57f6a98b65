package v1beta1

import (
	"bytes"
	"encoding/json"
)

// Config maps Kafka property names to values.
type Config map[string]ConfigValue

// ConfigValue is a property value as Kafka reads it. In YAML it can be a string, number or boolean: 8 and "8" are
// equivalent.
type ConfigValue string

// UnmarshalJSON accepts any JSON value, so that one invalid value does not break listing all KafkaClusters. A list
// or object is kept as JSON text, which no Kafka property accepts.
func (v *ConfigValue) UnmarshalJSON(body []byte) error {
	var text string
	if err := json.Unmarshal(body, &text); err == nil {
		*v = ConfigValue(text)
		return nil
	}
	*v = ConfigValue(bytes.TrimSpace(body))
	return nil
}
