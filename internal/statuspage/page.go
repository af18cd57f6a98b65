// Package statuspage serves a read-only web page of KafkaClusters, in broker-manager and in the kubectl plugin. It authorizes
// each request, joins the resources' status with cached data from Kafka, and renders HTML without scripts or external assets.
package statuspage

import (
	"bytes"
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"net/http"
	"slices"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/nodeaccess"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/serving"
)

//go:embed page.html style.css icon.svg
var files embed.FS

var templates = template.Must(template.New("").Funcs(template.FuncMap{"tone": toneOf, "words": words, "bytes": ByteSize}).ParseFS(files, "page.html"))

// Page is the status page.
type Page struct {
	Reader client.Reader
	// Secrets and Dialer reach the brokers' exporters, as for a top.Sampler.
	Secrets client.Reader
	Dialer  func(ctx context.Context) nodeaccess.Dialer
	// Kafka returns a client that is needed until ctx ends.
	Kafka func(ctx context.Context, kc *v1beta1.KafkaCluster) (kafka.Admin, error)
	Clock clock.PassiveClock
	// Guard checks each request. It may be nil only if Reader and Kafka have the permissions of the page's only user.
	Guard *serving.Guard
	// Namespace limits the list of clusters; empty for all.
	Namespace string

	surveys surveys
}

// Handler serves the page. All links are relative, so it works below any path.
func (p *Page) Handler() http.Handler {
	p.surveys.recent = cache.NewLRUExpireCacheWithClock(maxSurveys, p.Clock)
	p.surveys.samplers = cache.NewLRUExpireCacheWithClock(maxSurveys, p.Clock)
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", p.show)
	mux.HandleFunc("POST /session", setSession)
	mux.Handle("GET /style.css", http.FileServerFS(files))
	mux.Handle("GET /icon.svg", http.FileServerFS(files))
	return http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'self'; img-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Referrer-Policy", "same-origin")
		w.Header().Set("Cache-Control", "no-store")
		mux.ServeHTTP(w, r)
	}))
}

// visit is one request, and what the template shows for it.
type visit struct {
	page       *Page
	Now        time.Time
	User       serving.User
	HasSession bool
	IsPaused   bool
	// Key is the cluster that is asked for; without a name, those of its namespace are listed, or all.
	Key client.ObjectKey

	Cluster        *clusterView
	Clusters       []headline
	NeedsToken     bool
	NeedsNamespace bool
	Err            error
}

// Age is how long ago something was, as kubectl puts it.
func (v *visit) Age(t metav1.Time) string { return duration.HumanDuration(max(0, v.Now.Sub(t.Time))) }

func (p *Page) show(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	v := &visit{page: p, Now: p.Clock.Now(), IsPaused: query.Has("paused"), Key: client.ObjectKey{Namespace: query.Get("namespace"), Name: query.Get("name")}}
	v.Err = v.read(r)
	if v.NeedsToken = errors.Is(v.Err, serving.ErrUnauthenticated); v.NeedsToken {
		w.Header().Set("WWW-Authenticate", "Bearer")
	}
	var body bytes.Buffer
	if err := templates.ExecuteTemplate(&body, "page.html", v); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(statusOf(v.Err))
	_, _ = body.WriteTo(w)
}

func statusOf(err error) int {
	switch {
	case err == nil:
		return http.StatusOK
	case apierrors.IsNotFound(err):
		return http.StatusNotFound
	case isForbidden(err):
		return http.StatusForbidden
	}
	return serving.StatusOf(err)
}

func isForbidden(err error) bool {
	return errors.Is(err, serving.ErrForbidden) || apierrors.IsForbidden(err)
}

const readTimeout = 30 * time.Second

func (v *visit) read(r *http.Request) error {
	if err := v.authenticate(r); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), readTimeout)
	defer cancel()
	if v.Key.Name == "" {
		return v.readClusters(ctx)
	}
	return v.readCluster(ctx)
}

// may checks the RBAC permission that kubectl would need for the same read.
func (v *visit) may(ctx context.Context, verb, resource, namespace, name string) error {
	if v.page.Guard == nil {
		return nil
	}
	return v.page.Guard.Authorize(ctx, v.User, authorizationv1.ResourceAttributes{
		Verb: verb, Group: v1beta1.GroupVersion.Group, Resource: resource, Namespace: namespace, Name: name,
	})
}

// readClusters leaves out the namespaces that the visitor may not see.
func (v *visit) readClusters(ctx context.Context) error {
	list := &v1beta1.KafkaClusterList{}
	if err := v.page.Reader.List(ctx, list, client.InNamespace(cmp.Or(v.Key.Namespace, v.page.Namespace))); err != nil {
		return fmt.Errorf("reading KafkaClusters: %w", err)
	}
	everywhere := v.may(ctx, "list", "kafkaclusters", "", "")
	if v.NeedsNamespace = isForbidden(everywhere) && hasManyNamespaces(list); v.NeedsNamespace {
		return nil
	}
	for i := range list.Items {
		kc, err := &list.Items[i], everywhere
		if isForbidden(err) {
			err = v.may(ctx, "list", "kafkaclusters", kc.Namespace, "")
		}
		if err == nil {
			v.Clusters = append(v.Clusters, headlineOf(kc))
		} else if !isForbidden(err) {
			return err
		}
	}
	slices.SortFunc(v.Clusters, func(a, b headline) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return nil
}

// hasManyNamespaces reports whether one access review per namespace would exhaust the visitor's rate limit.
func hasManyNamespaces(list *v1beta1.KafkaClusterList) bool {
	const most = 20
	namespaces := map[string]bool{}
	for i := range list.Items {
		namespaces[list.Items[i].Namespace] = true
	}
	return len(namespaces) > most
}

// readCluster fails only without the cluster itself. Each other part says why it is missing.
func (v *visit) readCluster(ctx context.Context) error {
	if err := v.may(ctx, "get", "kafkaclusters", v.Key.Namespace, v.Key.Name); err != nil {
		return err
	}
	kc := &v1beta1.KafkaCluster{}
	if err := v.page.Reader.Get(ctx, v.Key, kc); err != nil {
		return fmt.Errorf("reading the KafkaCluster: %w", err)
	}
	adjustments, err := reconcile.AdjustmentsOf(ctx, v.page.Reader, v.Key)
	kc, _ = cluster.Adjust(kc, adjustments)
	view := viewOf(kc, v.page.survey(ctx, kc))
	if view.Adjustments.Err = cmp.Or(v.may(ctx, "list", "kafkaadjustments", kc.Namespace, ""), err); view.Adjustments.Err == nil {
		view.Adjustments = Adjustments(adjustments)
	}
	view.Operations, view.Top = v.readOperations(ctx), v.readTop(ctx, kc, view.Kafka.sample)
	view.Backups = v.readBackups(ctx, kc)
	view.Lags = v.readLags(ctx, kc, view.Kafka)
	v.Cluster = view
	return nil
}

func (v *visit) readOperations(ctx context.Context) Excerpt[*v1beta1.CruiseControlOperation] {
	all, err := reconcile.OperationsOf(ctx, v.page.Reader, v.Key)
	if err := cmp.Or(v.may(ctx, "list", "cruisecontroloperations", v.Key.Namespace, ""), err); err != nil {
		return Excerpt[*v1beta1.CruiseControlOperation]{Err: err}
	}
	return operations(all)
}
