package testenv

import (
	"crypto/rand"
	"errors"
	"flag"
	"os"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// startLean starts an API server without the work that a single client gains nothing from: fair queuing, verifying a certificate for each
// request, and HTTP/2. Validation, admission and field management stay. Benchmarks get an ordinary server.
func startLean(env *envtest.Environment) (*rest.Config, error) {
	if bench := flag.Lookup("test.bench"); bench != nil && bench.Value.String() != "" {
		return env.Start()
	}
	tokens, err := os.CreateTemp("", "tokens")
	if err != nil {
		return nil, err
	}
	defer os.Remove(tokens.Name())
	token := rand.Text()
	_, err = tokens.WriteString(token + ",admin,admin,system:masters\n")
	if err := errors.Join(err, tokens.Close()); err != nil {
		return nil, err
	}
	env.ControlPlane.GetAPIServer().Configure().Set("token-auth-file", tokens.Name()).Set("enable-priority-and-fairness", "false")
	config, err := env.Start()
	if err != nil {
		return nil, err
	}
	config.BearerToken, config.CertData, config.KeyData, config.NextProtos, config.DisableCompression = token, nil, nil, []string{"http/1.1"}, true
	return config, nil
}
