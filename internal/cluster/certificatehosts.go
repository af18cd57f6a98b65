package cluster

import (
	"crypto/x509"
	"net/netip"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// CertificateHosts is the value of v1beta1.AnnotationCertificateHosts: DNS names, wildcards and IP addresses, separated by commas.
type CertificateHosts string

// HostsIn returns the hosts that a certificate is valid for.
func HostsIn(certificate *x509.Certificate) CertificateHosts {
	hosts := slices.Clone(certificate.DNSNames)
	for _, ip := range certificate.IPAddresses {
		hosts = append(hosts, ip.String())
	}
	return CertificateHosts(strings.ToLower(strings.Join(hosts, ",")))
}

// Covers reports whether a client accepts the certificate for a host. A wildcard stands for one label.
func (c CertificateHosts) Covers(host string) bool {
	has := func(name string) bool { return strings.Contains(","+string(c)+",", ","+name+",") }
	if ip, err := netip.ParseAddr(host); err == nil {
		return has(ip.Unmap().String())
	}
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	_, parent, _ := strings.Cut(host, ".")
	return has(host) || has("*."+parent)
}

// CertificateHostsAnnotation returns the annotation for a listener with a custom certificate.
func CertificateHostsAnnotation(listener string) string {
	return v1beta1.AnnotationCertificateHosts + "-" + listener
}
