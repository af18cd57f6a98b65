// Package tokenkeys fetches an OAuth issuer's JSON Web Key Set (JWKS), and keeps only its public signing keys.
package tokenkeys

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	_ "golang.org/x/crypto/x509roots/fallback" // our images contain nothing but the program, and so no authorities
)

const (
	timeout  = 5 * time.Second
	maxBytes = 256 << 10 // a ConfigMap has room for a few listeners
)

// None is a set without keys, which accepts no token.
const None = `{"keys":[]}`

// set is the public part of a JWKS (RFC 7517). The rest of the response is discarded, so that a user who controls the
// URL cannot read arbitrary endpoints through the operator.
type set struct {
	Keys []key `json:"keys"`
}

type key struct {
	Type      string `json:"kty"`
	ID        string `json:"kid,omitempty"`
	Use       string `json:"use,omitempty"`
	Algorithm string `json:"alg,omitempty"`
	Modulus   string `json:"n,omitempty"`
	Exponent  string `json:"e,omitempty"`
	Curve     string `json:"crv,omitempty"`
	X         string `json:"x,omitempty"`
	Y         string `json:"y,omitempty"`
}

// isForSignatures leaves out secrets that issuer and client share, and keys that encrypt.
func (k key) isForSignatures() bool {
	return (k.Type == "RSA" && k.Modulus != "" || k.Type == "EC" && k.X != "") && k.Use != "enc"
}

// Client reads keys.
type Client struct{ http http.Client }

// New returns a client that trusts the system's CAs, or the public CAs if the system has none.
func New(transport http.RoundTripper) *Client {
	return &Client{http.Client{Transport: transport, Timeout: timeout, CheckRedirect: func(next *http.Request, via []*http.Request) error {
		if next.URL.Scheme != "https" || len(via) > 3 {
			return errors.New("too many redirects, or a redirect to a URL without TLS")
		}
		return nil
	}}}
}

type rootsKey struct{}

// WithRoots returns a context in which Read trusts only these CAs.
func WithRoots(ctx context.Context, roots *x509.CertPool) context.Context {
	return context.WithValue(ctx, rootsKey{}, roots)
}

// httpFor shares no connection between listeners that trust different CAs.
func (c *Client) httpFor(ctx context.Context) *http.Client {
	client := c.http
	if roots, ok := ctx.Value(rootsKey{}).(*x509.CertPool); ok {
		client.Transport = &http.Transport{
			Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true, TLSHandshakeTimeout: timeout,
			TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
		}
	}
	return &client
}

// Read returns the public keys at an address, as JSON.
func (c *Client) Read(ctx context.Context, url string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return "", fmt.Errorf("creating request: %w", err)
	}
	url = request.URL.Redacted() // errors reach the log
	response, err := c.httpFor(ctx).Do(request)
	if errors.As(err, &x509.UnknownAuthorityError{}) {
		return "", fmt.Errorf("%w: set oauth.caSecretName to a Secret with the issuer's CA in ca.crt", err)
	}
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s returned %s", url, response.Status)
	}
	text, err := io.ReadAll(io.LimitReader(response.Body, maxBytes))
	if err != nil {
		return "", fmt.Errorf("reading %s: %w", url, err)
	}
	return publicKeys(url, text)
}

func publicKeys(url string, text []byte) (string, error) {
	var all, public set
	if json.Unmarshal(text, &all) == nil {
		for _, k := range all.Keys {
			if k.isForSignatures() {
				public.Keys = append(public.Keys, k)
			}
		}
	}
	if len(public.Keys) == 0 {
		return "", fmt.Errorf("%s has no public signing keys (a JSON Web Key Set)", url)
	}
	// Some issuers shuffle their keys, and brokers would get a new file each time.
	slices.SortFunc(public.Keys, func(a, b key) int { return strings.Compare(a.ID+a.Modulus+a.X, b.ID+b.Modulus+b.X) })
	kept, err := json.Marshal(public)
	return string(kept), err
}
