package v1beta1

// Metrics exposes Prometheus metrics for Kafka and Cruise Control through the JMX exporter's Java agent. An init
// container copies the agent from an image.
//
// +kubebuilder:validation:XValidation:rule="!has(self.scrapeTimeout) || has(self.interval) && duration(self.scrapeTimeout) <= duration(self.interval)",fieldPath=".interval",message="set interval to at least scrapeTimeout, or the Prometheus operator may reject the PodMonitor"
type Metrics struct {
	// Image with a shell and the agent's jar, version 1.0.1 or later. Defaults to the image installed with Koperator. A
	// new default restarts no Kafka node: each node picks it up when its Pod is next recreated.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Image string `json:"image,omitempty"`

	// Path to the jar in the image. It can contain the * wildcard. Defaults to /opt/jmx-exporter/*.jar.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self.matches('^/[-A-Za-z0-9._/*]+[.]jar$')",message="jar must be the absolute path of a .jar file; it can contain '*'"
	// +optional
	Jar string `json:"jar,omitempty"`

	// Topics to export per-topic traffic metrics for, at three series per topic and broker. Names can contain the *
	// wildcard. Defaults to none. Changes need no restart.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=249
	// +kubebuilder:validation:items:Pattern=`^[-A-Za-z0-9._*]+$`
	// +listType=atomic
	// +optional
	Topics []string `json:"topics,omitempty"`

	// Users to export byte rates and throttle times for, at four series per user and broker. `kubectl koperator top`
	// shows them too. The * wildcard matches the names of KafkaUsers, such as payments.* for a namespace. Defaults to
	// none. Changes need no restart.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=512
	// +listType=atomic
	// +optional
	Users []string `json:"users,omitempty"`

	// Limits the series of users, on all brokers together. Users are chosen in the order of the list, and then by age,
	// up to 2,000 of them. Defaults to 50000.
	// +kubebuilder:validation:Minimum=100
	// +kubebuilder:validation:Maximum=1000000
	// +optional
	MaxUserSeries int32 `json:"maxUserSeries,omitempty"`

	// Labels that your Prometheus uses to select PodMonitors. Koperator creates a PodMonitor if the Prometheus Operator
	// is installed.
	// +kubebuilder:validation:MaxProperties=16
	// +optional
	PodMonitorLabels map[string]LabelValue `json:"podMonitorLabels,omitempty"`

	// Time between scrapes in the PodMonitor, such as 1m. Defaults to that of your Prometheus.
	// +optional
	Interval ScrapeDuration `json:"interval,omitempty"`

	// Time that a scrape may take, such as 45s. It needs an interval that is at least as long. Defaults to that of your
	// Prometheus, usually 10s.
	// +optional
	ScrapeTimeout ScrapeDuration `json:"scrapeTimeout,omitempty"`

	// Your own rules for Kafka's JMX exporter. They add to Koperator's series. Changes need no restart.
	// +optional
	Rules *MetricsRules `json:"rules,omitempty"`

	// Prometheus relabeling steps for the PodMonitor's targets, applied after Koperator's own.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	Relabelings []Relabeling `json:"relabelings,omitempty"`

	// Prometheus relabeling steps for the scraped series, for example to drop some.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	MetricRelabelings []Relabeling `json:"metricRelabelings,omitempty"`
}

// ScrapeDuration is at most two minutes, because Koperator's alerts need two samples in any five.
// +kubebuilder:validation:MaxLength=8
// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+m|[0-9]+s|[0-9]+m[0-9]+s)$') && duration(self) >= duration('1s') && duration(self) <= duration('2m')",message="must be whole minutes or seconds from 1s to 2m, such as 45s or 1m30s"
type ScrapeDuration string

// MetricsRules refers to a JMX exporter configuration in a ConfigMap.
type MetricsRules struct {
	// Name of the ConfigMap, in the cluster's namespace. If it is missing or invalid, the last valid rules stay in use.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +required
	ConfigMapName string `json:"configMapName"`

	// Key of the configuration. Defaults to the ConfigMap's only key.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Key string `json:"key,omitempty"`
}

// Relabeling is a step of Prometheus' relabel_config, in the format of a PodMonitor.
type Relabeling struct {
	// What the step does. Defaults to replace.
	// +kubebuilder:validation:Enum=replace;keep;drop;labelmap;labeldrop;labelkeep;lowercase;uppercase;keepequal;dropequal
	// +optional
	Action string `json:"action,omitempty"`

	// Labels whose values are joined and matched against regex.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=256
	// +listType=atomic
	// +optional
	SourceLabels []string `json:"sourceLabels,omitempty"`

	// Joins the values of sourceLabels. Defaults to a semicolon.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Separator *string `json:"separator,omitempty"`

	// Regular expression that must match the whole value. Defaults to (.*).
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	Regex string `json:"regex,omitempty"`

	// Label that receives the result.
	// +kubebuilder:validation:MaxLength=256
	// +optional
	TargetLabel string `json:"targetLabel,omitempty"`

	// The result, in which $1 is the first group of regex. Defaults to $1.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Replacement *string `json:"replacement,omitempty"`
}

// ConsumerLag exports offsets and lag per partition, with the names and labels of Kafka Exporter. It also exports
// each group's lag in seconds, and how close its unread records are to their deletion.
type ConsumerLag struct {
	// Set to false to measure no lag at all. Defaults to true.
	// +optional
	Enabled *bool `json:"enabled,omitempty"`

	// Regular expression (RE2) for the consumer groups to export. It can match any part of a name. Defaults to all groups.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	GroupRegex string `json:"groupRegex,omitempty"`

	// Regular expression for the consumer groups to leave out.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	GroupExcludeRegex string `json:"groupExcludeRegex,omitempty"`

	// Regular expression for the topics to export. It can match any part of a name. Defaults to all topics.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	TopicRegex string `json:"topicRegex,omitempty"`

	// Regular expression for the topics to leave out.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	TopicExcludeRegex string `json:"topicExcludeRegex,omitempty"`

	// Labels to add to Kafka Exporter's series, such as those that your dashboards select by.
	// +kubebuilder:validation:MaxProperties=8
	// +kubebuilder:validation:XValidation:rule="self.all(k, k.matches('^[a-zA-Z][a-zA-Z0-9_]{0,62}$'))",message="a label name must start with a letter, and contain only letters, digits and '_'"
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k in ['namespace', 'kafka_cr', 'consumergroup', 'topic', 'partition', 'id', 'address'])",message="Koperator sets the labels namespace, kafka_cr, consumergroup, topic, partition, id and address: choose another name"
	// +optional
	Labels map[string]LabelValue `json:"labels,omitempty"`

	// Limits the number of series: seven for each partition, and two more for each group that reads its topic. The
	// groups with the largest lag come first. Defaults to 50000.
	// +kubebuilder:validation:Minimum=100
	// +kubebuilder:validation:Maximum=500000
	// +optional
	MaxSeries int32 `json:"maxSeries,omitempty"`
}
