package jmxexporter

import (
	"crypto/tls"
	"crypto/x509"

	corev1 "k8s.io/api/core/v1"
)

// Access is what a client needs to scrape the agents of a cluster.
type Access struct {
	TLS                *tls.Config
	Username, Password string
}

// AccessFrom reads the data of the cluster's Secret.
func AccessFrom(kafkaCluster string, data map[string][]byte) Access {
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(data[authorityKey])
	return Access{
		TLS:      &tls.Config{RootCAs: authorities, ServerName: SecretName(kafkaCluster), MinVersion: tls.VersionTLS12},
		Username: string(data[corev1.BasicAuthUsernameKey]),
		Password: string(data[corev1.BasicAuthPasswordKey]),
	}
}
