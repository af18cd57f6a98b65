package store

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// A PVC is usually mounted on one worker node at a time, so one Pod serves it to the others during a restore.

// maxRead is more than any chunk that Kafka can have returned.
const maxRead = 1 << 30

// PinnedTLS configures either end of a connection, which accepts only a peer with the same certificate.
func PinnedTLS(certificate tls.Certificate) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{certificate}, ClientAuth: tls.RequireAnyClientCert,
		InsecureSkipVerify: true, // VerifyConnection replaces it
		VerifyConnection: func(state tls.ConnectionState) error {
			if !bytes.Equal(state.PeerCertificates[0].Raw, certificate.Certificate[0]) {
				return errors.New("the peer has another certificate")
			}
			return nil
		},
	}
}

// Handler serves a destination to Remote.
func Handler(from Reader) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /list", func(w http.ResponseWriter, r *http.Request) {
		files, err := from.List(r.Context(), r.FormValue("dir"), r.FormValue("after"))
		body, _ := json.Marshal(files) // it has only strings and numbers
		respond(w, body, err)
	})
	mux.HandleFunc("GET /read", func(w http.ResponseWriter, r *http.Request) {
		position, badPosition := strconv.ParseUint(r.FormValue("position"), 10, 63)
		size, badSize := strconv.ParseUint(r.FormValue("size"), 10, 63)
		if badPosition != nil || badSize != nil || size > maxRead {
			http.Error(w, "invalid range", http.StatusBadRequest)
			return
		}
		body, err := from.Read(r.Context(), r.FormValue("key"), int64(position), int64(size))
		respond(w, body, err)
	})
	return mux
}

func respond(w http.ResponseWriter, body []byte, err error) {
	switch {
	case errors.Is(err, ErrNotFound):
		w.WriteHeader(http.StatusNotFound)
	case err != nil:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	default:
		_, _ = w.Write(body) // the client notices
	}
}

// Remote reads a destination that a Handler serves.
type Remote struct {
	address string
	client  *http.Client
}

func NewRemote(address string, certificate tls.Certificate) *Remote {
	transport := &http.Transport{TLSClientConfig: PinnedTLS(certificate), MaxIdleConnsPerHost: connections}
	return &Remote{address, &http.Client{Transport: transport, Timeout: RequestTimeout}}
}

func (r *Remote) List(ctx context.Context, dir, after string) (files []File, _ error) {
	body, err := r.get(ctx, "/list", url.Values{"dir": {dir}, "after": {after}})
	if err != nil {
		return nil, err
	}
	defer body.Close()
	err = json.NewDecoder(body).Decode(&files)
	return files, err
}

func (r *Remote) Read(ctx context.Context, key string, position, size int64) ([]byte, error) {
	body, err := r.get(ctx, "/read", url.Values{"key": {key}, "position": {fmt.Sprint(position)}, "size": {fmt.Sprint(size)}})
	if err != nil {
		return nil, err
	}
	defer body.Close()
	return readExactly(body, key, size)
}

func (r *Remote) get(ctx context.Context, path string, query url.Values) (io.ReadCloser, error) {
	address := url.URL{Scheme: "https", Host: r.address, Path: path, RawQuery: query.Encode()}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), nil)
	if err != nil {
		return nil, err
	}
	response, err := r.client.Do(request)
	if err != nil {
		return nil, transient{fmt.Errorf("the Pod with the backup's volume is unreachable: check that NetworkPolicies allow the connection (%w)", err)}
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusNotFound {
		return nil, fmt.Errorf("%s is %w", query.Get("key"), ErrNotFound)
	}
	text, _ := io.ReadAll(io.LimitReader(response.Body, 1024))
	return nil, errors.New(strings.TrimSpace(string(text)))
}
