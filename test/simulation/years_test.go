package simulation

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"maps"
	"math/big"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/testenv/assets"
	"koperator.dev/koperator/test/simulation/world"
)

const year = 365 * day

// era is something that happens in a long life, some time after its beginning.
type era struct {
	at time.Duration
	do func(*run)
}

// TestYears runs clusters for years, skipping idle time. However users treat or neglect the certificates, no node or client is locked out,
// not even a client started on the first day.
func TestYears(t *testing.T) {
	assets.SkipIfShort(t, "a long simulation")
	for name, life := range map[string]struct {
		lasts  time.Duration
		begins []Change
		// skips is how much time is left out at once; zero stands for 25 days.
		skips time.Duration
		eras  []era
		// renewed: the CA has been replaced since the first day more than once, so that the client had to be restarted.
		renewed bool
		// blocked: the status always has something that waits for a user.
		blocked bool
		// expires: certificates expire meanwhile, but all connections work again in the end.
		expires bool
		// restarts: nodes are restarted to trust the next CA, for no other reason.
		restarts bool
		// lastChance: nodes are restarted although one is missing, before they cannot connect to others any more.
		lastChance bool
		// forgets: the CA that signed the applications' certificates is lost, and they get new ones immediately.
		forgets bool
		// certified: the first listener has a custom certificate.
		certified bool
		// disturbed: one request of broker-manager after the other goes wrong.
		disturbed bool
	}{
		"nobody does anything":                                     {lasts: 11 * year},
		"nobody ever approves a restart":                           {lasts: 3 * year, begins: []Change{changeTo("spec.rollout", map[string]any{"policy": "Manual", "unprotectedPartitions": "Block"})}, eras: []era{{day, (*run).asksForAuthority}}, blocked: true},
		"the cluster is paused":                                    {lasts: 3 * year, eras: []era{{day, pause4ever}}, blocked: true},
		"somebody asks for another CA":                             {lasts: 4 * year, eras: []era{{day, (*run).asksForAuthority}, {2 * year, (*run).asksForAuthority}}, renewed: true},
		"the cluster has a CA of one's own for a while":            {lasts: 5 * year, eras: []era{{day, givesAuthority}, {2 * year, givesAuthority}, {3 * year, takesAuthority}}, renewed: true},
		"cert-manager renews a CA every two months":                {lasts: year, eras: every(60*day, year, func(r *run) { r.gives(shortLived(r.Now())) }), skips: 5 * day, renewed: true, restarts: true},
		"an earlier version has started the cluster":               {lasts: 4 * year, eras: []era{{day, comesFromEarlierVersion}, {year / 4, (*run).asksForAuthority}}, renewed: true, restarts: true},
		"a machine is off for months":                              {lasts: 2 * year, eras: []era{{day, machineOff}, {50 * day, (*run).asksForAuthority}, {100 * day, (*run).asksForAuthority}, {200 * day, machineOn}}, renewed: true, restarts: true, blocked: true},
		"a machine never comes back":                               {lasts: 400 * day, eras: []era{{day, machineOff}}, skips: 2 * day, blocked: true, lastChance: true},
		"an old copy of the CA is restored":                        {lasts: 9 * year, eras: []era{{5 * year, copiesAuthority}, {8 * year, restoresAuthority}}, renewed: true, forgets: true},
		"Koperator is interrupted whenever it has something to do": {lasts: 9 * year, disturbed: true},
		"Koperator is off for fourteen months":                     {lasts: 3 * year, eras: []era{{day, stopsPrograms}, {14 * year / 12, startsPrograms}}, expires: true},
		"everything is off for fourteen months":                    {lasts: 3 * year, eras: []era{{day, stopsPrograms}, {14 * year / 12, startsAll}}, expires: true},
		"a company renews the certificate of its listener":         {lasts: year, certified: true, eras: every(50*day, year, func(r *run) { r.certify("") })},
		"a company forgets the certificate of its listener":        {lasts: 2 * year, certified: true, eras: []era{{day, func(r *run) { r.certify(isGone) }}, {3 * year / 2, func(r *run) { r.certify("") }}}, expires: true},
		"the clock jumps":                                          {lasts: 2 * year, eras: []era{{day, func(r *run) { r.Programs[0].SetClock(3 * year) }}, {year / 4, func(r *run) { r.Programs[0].SetClock(-3 * year) }}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			options := Options{Trace: tracing(t)}
			if life.expires {
				options.Ignore = []string{"everybody can connect", "brokers find the controllers", "who gets in once gets in again"}
			}
			if life.restarts {
				options.Ignore = []string{"nobody is restarted without a reason"}
			}
			if life.forgets {
				options.Ignore = []string{"who gets in once gets in again"}
			}
			if life.lastChance {
				options.Ignore = []string{"the quorum keeps its majority", "partitions keep min.insync.replicas"}
			}
			r := begin(Story{Seed: 1, Brokers: 3, Tenants: true, Certified: life.certified, Begins: life.begins}, options)
			defer r.Close()
			client, began := *r.Kafka.Nodes[firstBroker].Shows(), r.Elapsed()
			for r.Elapsed() < life.lasts && r.broken == nil {
				r.Skip(cmp.Or(life.skips, 25*day))
				for len(life.eras) > 0 && life.eras[0].at <= r.Elapsed()-began {
					life.eras[0].do(r)
					life.eras = life.eras[1:]
				}
				if life.disturbed {
					for i, how := range failures {
						r.After(time.Duration(i+1)*2*time.Minute, func() { r.Programs[0].Fail(r.Number(40), how) })
					}
				}
				r.Run(11*time.Minute, r.isOver)
				switch {
				case life.blocked:
					r.Run(30*time.Minute, r.isOver)
				case r.Programs[0].Runs():
					r.settle(1)
				}
				if why := client.WhyRefuses(r.Kafka.Nodes[firstBroker].Shows(), r.Now()); why != "" && !life.renewed && !life.expires {
					t.Fatalf("after %.1f years, the client does not trust the broker any more: %s", years(r.Elapsed()), why)
				}
			}
			if why := r.lockedOut(r.check(canConnect)); why != "" {
				t.Errorf("in the end, %s", why)
			}
			if r.broken != nil {
				t.Errorf("after %.1f years: %s: %s", years(r.broken.At), r.broken.Rule, r.broken.How)
			}
		})
	}
}

var failures = []world.Failure{world.DiesAfter, world.LosesReply, world.IsSlow, world.DiesBefore, world.Freezes, world.IsRefused}

func years(d time.Duration) float64 { return d.Hours() / year.Hours() }

// tracing logs the lines that contain $SIMULATION_TRACE.
func tracing(t *testing.T) func(string) {
	t.Helper()
	words := os.Getenv("SIMULATION_TRACE")
	if words == "" {
		return nil
	}
	return func(line string) {
		if strings.Contains(line, words) {
			t.Log(line)
		}
	}
}

func pause4ever(r *run) {
	kc := r.cluster().DeepCopy()
	kc.Spec.Paused = true
	must(r.As("a person").Update(background, kc))
}

func stopsPrograms(r *run) {
	for _, p := range r.Programs {
		p.Stop()
	}
}

func startsPrograms(r *run) {
	for _, p := range r.Programs {
		p.Start()
	}
}

// comesFromEarlierVersion: there is only one CA, which is all that nodes have started with, and no Pod has notes about certificates.
func comesFromEarlierVersion(r *run) {
	stopsPrograms(r)
	person := r.As("a person")
	only := r.authority().Data[corev1.TLSCertKey]
	secrets, pods := &corev1.SecretList{}, &corev1.PodList{}
	must(person.List(background, secrets, client.InNamespace(key.Namespace)))
	for _, secret := range secrets.Items {
		if len(secret.Data["ca.crt"]) > 0 {
			maps.DeleteFunc(secret.Data, func(name string, _ []byte) bool { return strings.HasPrefix(name, "next") })
			secret.Data["ca.crt"] = only
			must(person.Update(background, &secret))
		}
	}
	r.After(5*time.Minute, func() {
		for _, m := range r.Kubernetes.Machines {
			r.Kubernetes.Fail(m, time.Minute)
		}
	})
	r.After(10*time.Minute, func() {
		must(person.List(background, pods, client.InNamespace(key.Namespace)))
		for _, pod := range pods.Items {
			for _, note := range []string{v1beta1.AnnotationCertificate, v1beta1.AnnotationTrusts, v1beta1.AnnotationServes} {
				delete(pod.Annotations, note)
			}
			must(person.Update(background, &pod))
		}
		startsPrograms(r)
	})
}

func machineOff(r *run) {
	r.Kubernetes.Fail(r.Kubernetes.Machines[0], 20*year)
}

func machineOn(r *run) { r.Kubernetes.ComeBack(r.Kubernetes.Machines[0]) }

// startsAll: all worker nodes start before Koperator does.
func startsAll(r *run) {
	for _, m := range r.Kubernetes.Machines {
		r.Kubernetes.Fail(m, time.Minute)
	}
	r.After(5*time.Minute, func() { startsPrograms(r) })
}

func every(pause, lasts time.Duration, do func(*run)) []era {
	var eras []era
	for at := day; at < lasts; at += pause {
		eras = append(eras, era{at, do})
	}
	return eras
}

// shortLived returns a CA with cert-manager's default lifetime.
func shortLived(now time.Time) pki.Leaf {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(err)
	ca := &x509.Certificate{
		SerialNumber: big.NewInt(now.Unix()), Subject: pkix.Name{CommonName: "company"}, NotBefore: now, NotAfter: now.Add(90 * day),
		BasicConstraintsValid: true, IsCA: true, KeyUsage: x509.KeyUsageCertSign,
	}
	certificate, err := x509.CreateCertificate(rand.Reader, ca, ca, key.Public(), key)
	must(err)
	pkcs8, err := x509.MarshalPKCS8PrivateKey(key)
	must(err)
	return pki.Leaf{
		CertificatePEM: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}),
		KeyPEM:         pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8}),
	}
}

// givesAuthority writes a custom CA into the Secret that the spec names.
func givesAuthority(r *run) {
	ca, err := pki.NewAuthority("company", r.Now(), rand.Reader)
	must(err)
	r.gives(pki.Leaf{CertificatePEM: ca.CertificatePEM, KeyPEM: ca.KeyPEM})
}

func (r *run) gives(ca pki.Leaf) {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: "company-ca"}}
	must(client.IgnoreNotFound(r.As("a person").Delete(background, secret)))
	secret.Data = map[string][]byte{corev1.TLSCertKey: ca.CertificatePEM, corev1.TLSPrivateKeyKey: ca.KeyPEM}
	must(r.As("a person").Create(background, secret))
	r.namesAuthority(&v1beta1.CertificateAuthority{SecretName: secret.Name})
}

func takesAuthority(r *run) { r.namesAuthority(nil) }

func (r *run) namesAuthority(authority *v1beta1.CertificateAuthority) {
	kc := r.cluster().DeepCopy()
	kc.Spec.CertificateAuthority = authority
	must(r.As("a person").Update(background, kc))
}

func copiesAuthority(r *run) { r.copied = r.authority().Data }

func restoresAuthority(r *run) {
	secret := r.authority()
	secret.Data = r.copied
	must(r.As("a person").Update(background, secret))
}
