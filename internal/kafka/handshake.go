package kafka

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
)

// Handshake is what a listener presents in a TLS handshake.
type Handshake struct {
	// Certificate is the server certificate, even if it has expired.
	Certificate *x509.Certificate
	// Issuers are the certificates that the server sends after its own.
	Issuers []*x509.Certificate
	// Authorities are the DER-encoded subjects of the CAs that it accepts for client certificates.
	Authorities [][]byte
}

// Handshake implements Admin.
func (c *brokerAdmin) Handshake(ctx context.Context, address string) (Handshake, error) {
	if c.router.tls == nil {
		return Handshake{}, errors.New("inspecting certificates: the connections are not encrypted")
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	var presented Handshake
	conf := c.router.tls.Clone()
	conf.InsecureSkipVerify = true // no data is sent, and the caller wants to see any certificate
	conf.GetClientCertificate = func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
		presented.Authorities = request.AcceptableCAs
		return &conf.Certificates[0], nil
	}
	conn, err := c.router.cfg.Dialer(ctx, "tcp", address)
	if err != nil {
		return Handshake{}, fmt.Errorf("%w: %w", ErrUnreachable, &dialError{address, err})
	}
	defer func() { _ = conn.Close() }()
	secured, err := handshake(ctx, conn, conf, address)
	if err != nil {
		return Handshake{}, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	if s, ok := secured.(*tls.Conn); ok {
		chain := s.ConnectionState().PeerCertificates
		presented.Certificate, presented.Issuers = chain[0], chain[1:]
	}
	return presented, nil
}
