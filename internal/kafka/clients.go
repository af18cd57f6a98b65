package kafka

// Clients is what controllers see of the Pool: the client of each cluster that the KafkaCluster's own controller has connected to.
type Clients interface {
	// Present is nil if there is none.
	Present(key string) Admin
}
