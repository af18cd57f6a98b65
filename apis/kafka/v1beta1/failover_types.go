package v1beta1

// Failover has no settings.
type Failover struct{}
