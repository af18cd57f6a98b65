package tokenkeys

import (
	"crypto/x509"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Only public keys are kept of what an address answers.
func TestRead(t *testing.T) {
	const public = `{"kty":"RSA","kid":"1","use":"sig","alg":"RS256","n":"AQ","e":"AQAB"}`
	tests := map[string]struct{ answer, want, problem string }{
		"keys":           {answer: `{"keys":[` + public + `]}`, want: `{"keys":[` + public + `]}`},
		"another order":  {answer: `{"keys":[{"kty":"EC","kid":"2","x":"a"},` + public + `]}`, want: `{"keys":[` + public + `,{"kty":"EC","kid":"2","x":"a"}]}`},
		"a private part": {answer: `{"keys":[{"kty":"EC","crv":"P-256","x":"a","y":"b","d":"secret"}]}`, want: `{"keys":[{"kty":"EC","crv":"P-256","x":"a","y":"b"}]}`},
		"a secret":       {answer: `{"keys":[{"kty":"oct","k":"secret"}]}`, problem: "has no public signing keys"},
		"no keys at all": {answer: `{"token":"secret"}`, problem: "has no public signing keys"},
		"no JSON":        {answer: `secret`, problem: "has no public signing keys"},
		"not found":      {problem: "404"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				if tt.answer == "" {
					w.WriteHeader(http.StatusNotFound)
				}
				_, _ = w.Write([]byte(tt.answer))
			}))
			defer server.Close()
			got, err := New(server.Client().Transport).Read(t.Context(), strings.Replace(server.URL, "//", "//user:secret@", 1))
			if got != tt.want || (err == nil) != (tt.problem == "") {
				t.Errorf("got %s, %v", got, err)
			}
			if err != nil && (!strings.Contains(err.Error(), tt.problem) || strings.Contains(err.Error(), "secret")) {
				t.Errorf("got the error %v", err)
			}
		})
	}
}

func TestRedirectWithoutTLS(t *testing.T) {
	plain := httptest.NewServer(http.NotFoundHandler())
	defer plain.Close()
	server := httptest.NewTLSServer(http.RedirectHandler(plain.URL, http.StatusFound))
	defer server.Close()
	if _, err := New(server.Client().Transport).Read(t.Context(), server.URL); err == nil || !strings.Contains(err.Error(), "without TLS") {
		t.Errorf("got %v", err)
	}
}

// Our images contain nothing but the program. Identity providers have public certificates anyway.
func TestTrustsPublicAuthorities(t *testing.T) {
	const inImage = "IN_EMPTY_IMAGE"
	if os.Getenv(inImage) == "" {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$") // authorities are read once in the life of a process
		cmd.Env = append(os.Environ(), inImage+"=yes", "SSL_CERT_FILE=/nothing", "SSL_CERT_DIR=/nothing")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	if trusted, err := x509.SystemCertPool(); err != nil || trusted.Equal(x509.NewCertPool()) {
		t.Errorf("no authority is trusted (%v)", err)
	}
}
