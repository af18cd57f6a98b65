package v1beta1

// Logging configures Kafka's log levels and format.
type Logging struct {
	// Text (default), or JSON with one object per line.
	// +optional
	Format LogFormat `json:"format,omitempty"`

	// Level for all loggers that are not listed in loggers. Defaults to INFO.
	// +optional
	Root LogLevel `json:"root,omitempty"`

	// Levels per logger, such as {kafka.server.ReplicaManager: DEBUG}. A package name, such as kafka.server, covers all
	// loggers in the package. Kafka shows each log line's logger in parentheses.
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="self.all(name, name.matches('^[A-Za-z0-9_.$-]{1,253}$'))",message="loggers must have names of Java classes or packages as keys, such as kafka.server.ReplicaManager"
	// +optional
	Loggers map[string]LogLevel `json:"loggers,omitempty"`
}

// LogFormat is a log output format.
//
// +kubebuilder:validation:Enum=Text;JSON
type LogFormat string

// LogLevel is the minimum severity that is logged.
//
// +kubebuilder:validation:Enum="OFF";FATAL;ERROR;WARN;INFO;DEBUG;TRACE
type LogLevel string

// LogInfo is the default log level.
const LogInfo LogLevel = "INFO"
