package kafkacluster

import (
	"cmp"
	"crypto/x509"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/authority"
	"koperator.dev/koperator/internal/apply"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/reconcile"
)

// memory is what one reconciler knows of a cluster between its passes. It only saves requests and time.
type memory struct {
	// of is the KafkaCluster that this is about: another one can have the same name.
	of types.UID
	// members are those of the present pass.
	members []member
	// mu is for what passes do for several nodes side by side.
	mu       sync.Mutex
	verified reconcile.Verified
	// lastRequest is how long the API server needed for one object at the last look before a disruption.
	lastRequest time.Duration
	// looks are what was found out about listeners, by what was looked at.
	looks map[string]look
	// outdatedSince is since when listeners have not shown what is in their Secrets.
	outdatedSince map[string]time.Time
	// pace follows the changes of status.
	pace reconcile.Pace
	// reports is the rest between two reports of status.
	reports reconcile.Rest
	// counts are the messages that say how many replicas the leaving brokers have.
	counts reconcile.Kept[map[int32]string]
	// elections counts those of preferred leaders since the last restart, and electedAt is when the last one ended.
	elections int
	electedAt time.Time
	// fencedSince is when a broker that runs was first seen fenced.
	fencedSince map[int32]time.Time
	// behind has the controllers that run and do not follow the leader, and how close they have come to it.
	behind map[int32]distance
	// leader is that of the quorum, since it was first seen to lead.
	leader leadership
	// unheard are the brokers that serve and are unknown to that leader, since that was first seen.
	unheard map[int32]time.Time
	// diskFailedSince is when a broker was first seen to run without one of its disks.
	diskFailedSince map[int32]time.Time
	// machineGoneSince is when the machine with the volumes of a node was first seen to be gone.
	machineGoneSince map[int32]time.Time
	// reaches are the processes of brokers that have reached the active controller, cutOffSince is since when another one has not, and
	// cutOffLooked when they were last asked.
	reaches      map[int32]string
	cutOffSince  map[int32]time.Time
	cutOffLooked time.Time
	// votersLost are the processes of brokers that do not know who the controllers are.
	votersLost map[int32]string
	// voterUnheardSince is since when the leader of the quorum has been seen to know nothing of a voter.
	voterUnheardSince map[int32]time.Time
	// configured are the processes of nodes that were last given their live properties.
	configured map[int32]string
	// cordons are the last ones that Kafka has refused, by broker.
	cordons map[int32]refusedCordon
	// failedStops are the last ones, by node.
	failedStops map[int32]failedStop
	// refusedRelease is the last one of any node. Among failedStops it would hold up a restart for good: each pass releases first.
	refusedRelease failedStop
	// unseen is a spec that envoy-manager has not processed.
	unseen unseen
	// doubted is when a Secret was last looked for because the Pod that needs it was not ready.
	doubted map[string]time.Time
	// found are the certificates that were in these Secrets before any was renewed.
	found map[string]*x509.Certificate
	// braking is about the disk brake.
	braking braking
	// claims are, by node, what its claims were last found to agree with, and files the same for its ConfigMap.
	claims map[int32]claimOrigin
	files  map[int32]fileOrigin
	// logging is the configuration of Kafka's log.
	logging reconcile.Kept[string]
	// exports is whether the ConfigMap of any node has the JMX exporter.
	exports reconcile.Kept[bool]
	// podNotes are those of the Pods of nodes.
	podNotes map[int32]reconcile.Kept[*podNotes]
	// formerPods are those that the ConfigMaps of nodes without a Pod have described.
	formerPods map[int32]reconcile.Kept[*corev1.Pod]
}

// unseen is a generation of the spec, and when a pass first saw it.
type unseen struct {
	generation int64
	since      time.Time
}

// distance is the fewest records that each directory of a controller has lacked, and when one of them last came closer.
type distance struct {
	lags  map[string]int64
	since time.Time
}

// leadership is a leader of the quorum in one epoch, from some time on; -1 for none.
type leadership struct {
	id, epoch int32
	since     time.Time
}

func newMemory() *memory {
	return &memory{
		verified: reconcile.Verified{}, looks: map[string]look{}, fencedSince: map[int32]time.Time{}, diskFailedSince: map[int32]time.Time{},
		reaches: map[int32]string{}, votersLost: map[int32]string{},
		voterUnheardSince: map[int32]time.Time{}, behind: map[int32]distance{}, failedStops: map[int32]failedStop{},
		cutOffSince: map[int32]time.Time{}, claims: map[int32]claimOrigin{}, doubted: map[string]time.Time{}, found: map[string]*x509.Certificate{},
		machineGoneSince: map[int32]time.Time{}, podNotes: map[int32]reconcile.Kept[*podNotes]{}, formerPods: map[int32]reconcile.Kept[*corev1.Pod]{},
		cordons: map[int32]refusedCordon{}, files: map[int32]fileOrigin{}, configured: map[int32]string{}, unheard: map[int32]time.Time{},
		leader: leadership{id: -1},
	}
}

// isVerified and verify are about certificates, of which several are looked at side by side.
func (m *memory) isVerified(secret, hash string, now time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.verified.Has(secret, hash, now)
}

func (m *memory) verify(secret, hash string, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.verified.Set(secret, hash, now)
}

// find keeps a certificate that was in a Secret, and foundIn is that certificate; nil if there was none.
func (m *memory) find(secret string, certificate *x509.Certificate) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.found[secret] = certificate
}

func (m *memory) foundIn(secret string) *x509.Certificate {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.found[secret]
}

// shared is what all reconcilers know of a cluster. Their passes run side by side.
type shared struct {
	apply *apply.Applier
	vault
	// inventory is the last one that a pass has taken.
	inventory atomic.Pointer[inventory]

	mu sync.Mutex
	// blueprints are what nodes should be made from.
	blueprints map[blueprintOf]*blueprint
	// level is the last metadata.version that Kafka has told.
	level int16
	// repaired: there was a repair, which reads the certificates. failures are what the last one could not do.
	repaired bool
	failures []error
	// refusals are why the API server has refused the Pods or volumes of nodes.
	refusals map[int32]string
}

func (r *Reconciler) newShared() *shared {
	return &shared{apply: apply.New(r.Client, v1beta1.OwnerBroker), blueprints: map[blueprintOf]*blueprint{}, refusals: map[int32]string{}, vault: vault{secrets: map[string]issued{}}}
}

func (s *shared) report(failures []error) (isFirst bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	isFirst = !s.repaired
	s.repaired, s.failures = true, failures
	return isFirst
}

func (s *shared) isRepaired() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.repaired
}

func (s *shared) reported() []error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failures
}

// refuse notes why the API server has refused the Pod of a node, or a volume; empty if it has not.
func (s *shared) refuse(id int32, why string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refusals[id] = why
}

func (s *shared) whyRefused(id int32) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.refusals[id]
}

// metadataVersion is 0 until Kafka has been asked.
func (s *shared) metadataVersion() int16 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.level
}

// runsWith keeps the last level if Kafka does not tell one: only the metadata log does, which cannot always be read.
func (s *shared) runsWith(metadataVersion int16) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.level = cmp.Or(metadataVersion, s.level)
}

// forgetMetadataVersion is for a cluster that is stopped: its volumes may be restored from a backup with an older one. The claims know it.
func (s *shared) forgetMetadataVersion() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.level = 0
}

// vault is what the Secrets with certificates contain.
type vault struct {
	mu sync.Mutex
	// trusted are the CAs of the cluster, and admin is the certificate that broker-manager connects to Kafka with.
	trusted *authority.Facts
	admin   *pki.Leaf
	// secrets are those of nodes, by name.
	secrets map[string]issued
	// unusable says why the CA that the spec names cannot be used; empty if it can.
	unusable string
}

func (v *vault) reject(why string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.unusable = why
}

func (v *vault) whyUnusable() string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.unusable
}

// authorities are nil until repair has found them.
func (v *vault) authorities() *authority.Facts {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.trusted
}

func (v *vault) trust(authorities *authority.Facts) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.trusted = authorities
}

// credentials is nil until repair has found it.
func (v *vault) credentials() *pki.Leaf {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.admin
}

func (v *vault) present(admin *pki.Leaf) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.admin = admin
}

// issued is what a Secret contains.
type issued struct {
	certificate *x509.Certificate
	trusted     []byte
	// identity is what a listener shows that has read the Secret.
	identity shown
}

func (v *vault) note(secret string, has issued) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.secrets[secret] = has
}

// in is what a Secret contains; without a certificate if nobody has looked yet.
func (v *vault) in(secret string) issued {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.secrets[secret]
}
