package cluster

// AnnotationAcceptRemoteLocation on a KafkaCluster lets brokers use another location for tiered storage. The SpecAccepted condition gives
// the value, which accepts only that location.
const AnnotationAcceptRemoteLocation = "kafka.koperator.dev/accept-remote-location"
