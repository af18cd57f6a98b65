package adopt

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka/metadatalog"
	"koperator.dev/koperator/internal/serverproperties"
)

var scramMechanisms = map[int8]string{metadatalog.SHA256: "SCRAM-SHA-256", metadatalog.SHA512: "SCRAM-SHA-512"}

// saslTranslator chooses the authentication of a listener that uses SASL, and finds the clients that it would lock out or let in.
type saslTranslator struct {
	*findings
	old          *facts
	secrets      *newSecrets
	allowLockout bool
}

func (s saslTranslator) saslOf(n *node, l listener) *v1beta1.ListenerAuthentication {
	// Kafka ignores the unprefixed property on a SASL listener (KIP-684).
	if l.isEncrypted() && strings.EqualFold(n.properties[listenerPrefix(l.name)+"ssl.client.auth"], "required") {
		s.lose(l, "requires both a client certificate and SASL, but Koperator checks only one")
	}
	mechanisms := split(cmp.Or(n.setting(l, "sasl.enabled.mechanisms"), "GSSAPI"), ",")
	others := filtered(mechanisms, func(name string) bool { return !strings.HasPrefix(name, "SCRAM-") })
	out := &v1beta1.ListenerAuthentication{Type: v1beta1.AuthenticationSCRAM}
	if len(others) == 0 {
		s.checkDormantCredentials(l, mechanisms)
		return out
	}
	usesSCRAM := len(others) < len(mechanisms) && len(s.old.metadata.Access.Credentials) > 0
	isPlain := slices.Equal(others, []string{"PLAIN"})
	login := plainLogin(s.old.brokers(), l)
	users, err := plainUsers(login)
	if isPlain && err != nil {
		others[0] = fmt.Sprintf("PLAIN (%v)", err)
	}
	switch {
	case usesSCRAM && (!isPlain || err != nil || s.allowLockout):
		s.checkLockout(l, others)
	case isPlain && !usesSCRAM && l.isEncrypted() && login != "":
		secret := s.secrets.add(l.newName()+"-jaas", corev1.SecretTypeOpaque, map[string][]byte{"sasl.jaas.config": []byte(login)})
		return &v1beta1.ListenerAuthentication{
			Type: v1beta1.AuthenticationCustom, Custom: &v1beta1.CustomAuthentication{SASLMechanism: "PLAIN", JAASConfig: &v1beta1.JAASConfigSource{SecretName: secret}},
		}
	case isPlain && err == nil:
		out.Plain = s.addPlain(l, users)
	default:
		s.lose(l, "uses SASL %s, which needs TLS and its own authentication settings: see docs/listeners.md", strings.Join(others, " and "))
		return out
	}
	s.checkDormantCredentials(l, mechanisms)
	return out
}

func (s saslTranslator) addPlain(l listener, users map[string][]byte) *v1beta1.PlainAuthentication {
	secret := s.secrets.add(l.newName()+"-plain", corev1.SecretTypeOpaque, users)
	s.change("The PLAIN users of listener %s move to Secret %s. Change or revoke their passwords there, because a KafkaUser manages only SCRAM", l.name, secret)
	if !l.isEncrypted() {
		s.risk("Listener %s still accepts PLAIN without TLS, so anyone on the network can read the passwords: see docs/security.md#securing-an-open-cluster", l.name)
	}
	return &v1beta1.PlainAuthentication{SecretName: secret, AllowWithoutTLS: !l.isEncrypted()}
}

// plainLogin returns a listener's JAAS configuration, if it alone decides who can use PLAIN on every broker.
func plainLogin(brokers []*node, l listener) string {
	const key = "plain.sasl.jaas.config"
	login := brokers[0].setting(l, key)
	differs := func(n *node) bool {
		return n.setting(l, key) != login || n.setting(l, "plain.sasl.server.callback.handler.class") != ""
	}
	if !strings.Contains(login, "user_") || strings.Contains(login, "${") || slices.ContainsFunc(brokers, differs) {
		return ""
	}
	return login
}

// These patterns match only the common JAAS syntax, so that a comment or a rare escape cannot yield a wrong password.
var (
	jaasOption  = regexp.MustCompile(`\s+([\w.-]+)\s*=\s*(?:"((?:[^"\\\r\n]|\\["\\])*)"|'([^'\\\r\n]*)'|([A-Za-z][\w.-]*))`)
	jaasPlain   = regexp.MustCompile(`^org\.apache\.kafka\.common\.security\.plain\.PlainLoginModule\s+required(?:` + jaasOption.String() + `)*\s*;$`)
	jaasEscapes = strings.NewReplacer(`\\`, `\`, `\"`, `"`)
)

// plainUsers returns the passwords in a JAAS configuration, by username.
func plainUsers(login string) (map[string][]byte, error) {
	if !jaasPlain.MatchString(login) {
		return nil, errors.New("the brokers do not share a readable list of users in sasl.jaas.config")
	}
	users := map[string][]byte{}
	for _, option := range jaasOption.FindAllStringSubmatch(login, -1) {
		if name, isUser := strings.CutPrefix(option[1], "user_"); isUser {
			password := jaasEscapes.Replace(cmp.Or(option[2:]...))
			if err := serverproperties.CheckPlainUsers(name, password); err != nil {
				return nil, fmt.Errorf("user %s: %w", name, err)
			}
			users[name] = []byte(password)
		}
	}
	return users, nil
}

func (s saslTranslator) checkLockout(l listener, dropped []string) {
	text := fmt.Sprintf("%s keeps only SCRAM. Clients that use %s are locked out: change their sasl.mechanism first", l.name, strings.Join(dropped, " or "))
	report := s.refuse
	if s.allowLockout {
		report = s.risk
		report("Listener %s", text)
	} else {
		report("listener %s, then add --allow-sasl-lockout", text)
	}
	for _, u := range s.old.users { // Bitnami's image stores SCRAM credentials only when it formats a volume
		if u.password != nil && !knowsPassword(u, s.old.metadata.Access) {
			report("SCRAM does not accept the password in the Secret of user %s: set it with kafka-configs.sh", u.name)
		}
	}
}

// checkDormantCredentials finds passwords that would start to work, because Koperator enables both SCRAM mechanisms. Revoking or
// changing a password affects only one of them.
func (s saslTranslator) checkDormantCredentials(l listener, enabled []string) {
	access := s.old.metadata.Access
	for _, mechanism := range slices.Sorted(maps.Keys(scramMechanisms)) {
		name, dormant := scramMechanisms[mechanism], sets.New[string]()
		if slices.Contains(enabled, name) {
			continue
		}
		s.change("Listener %s accepts both SCRAM-SHA-256 and SCRAM-SHA-512", l.name)
		for login := range access.Credentials {
			isCurrent := func(u user) bool { return u.principal == login.User && knowsPassword(u, access) }
			if login.Mechanism == mechanism && !slices.ContainsFunc(s.old.users, isCurrent) {
				dormant.Insert(login.User)
			}
		}
		if len(dormant) > 0 {
			s.refuse("listener %s would start to accept the %s passwords of %s. Enable that mechanism in the old cluster, or delete them: %s",
				l.name, name, abridged(sets.List(dormant)), deleteCredential("USER", name))
		}
	}
}

// Bitnami's image stores this SCRAM credential if the chart names no client user.
const bitnamiUser, bitnamiPassword = "user", "bitnami"

// checkStoredCredentials finds passwords that would work on any SCRAM listener, including one that is added later.
func (r review) checkStoredCredentials() {
	users, fixes := sets.New[string](), sets.New[string]()
	for login, c := range r.old.metadata.Access.Credentials {
		users.Insert(login.User)
		if newHash := scramHashes[login.Mechanism]; login.User == bitnamiUser && newHash != nil && bytes.Equal(c.StoredKey, storedKey(newHash, []byte(bitnamiPassword), c)) {
			fixes.Insert(deleteCredential(login.User, scramMechanisms[login.Mechanism]))
		}
	}
	if len(fixes) > 0 {
		r.refuse("Kafka stores the publicly known default password of Bitnami's image for User:%s, which any SCRAM listener accepts. Change it, or delete it: %s",
			bitnamiUser, strings.Join(sets.List(fixes), " && "))
	}
	broker := r.old.brokers()[0]
	hasSCRAM := func(l listener) bool {
		return strings.HasPrefix(l.protocol, "SASL") && strings.Contains(broker.setting(l, "sasl.enabled.mechanisms"), "SCRAM-")
	}
	if len(users) > 0 && !slices.ContainsFunc(r.old.listenersOf(broker), hasSCRAM) {
		r.risk("Kafka stores SCRAM passwords that no client listener accepts yet, but a new SCRAM listener would: %s. Delete those that you do not need", abridged(sets.List(users)))
	}
}

func deleteCredential(user, mechanism string) string {
	return "kafka-configs.sh --bootstrap-server HOST:PORT --alter --entity-type users --entity-name " + user + " --delete-config " + mechanism
}
