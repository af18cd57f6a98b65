package migrate

import (
	"cmp"
	"fmt"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const firstLoginPort = 9093

// withLoginListener adds a listener for KafkaUsers if there is none inside Kubernetes, because MirrorMaker could not copy the data.
func withLoginListener(d *document, listeners []v1beta1.Listener) []v1beta1.Listener {
	if slices.ContainsFunc(listeners, func(l v1beta1.Listener) bool { return l.External == nil && hasCredentials(l.Authentication.Type) }) {
		return listeners
	}
	added := v1beta1.Listener{Name: "mtls", Port: firstLoginPort, Authentication: &v1beta1.ListenerAuthentication{Type: v1beta1.AuthenticationTLS}}
	for slices.ContainsFunc(listeners, func(l v1beta1.Listener) bool { return l.Name == added.Name || l.Port == added.Port }) {
		added.Port++
		added.Name = fmt.Sprint("mtls-", added.Port)
	}
	d.note(Changed, fmt.Sprintf("the listener %s on port %d is new: KafkaUsers, MirrorMaker and the admin certificate need one with mutual TLS", added.Name, added.Port))
	return append(listeners, added)
}

// hasCredentials reports whether Koperator issues a KafkaUser credentials of this type.
func hasCredentials(method v1beta1.AuthenticationType) bool {
	return method == v1beta1.AuthenticationTLS || method == v1beta1.AuthenticationSCRAM
}

// login is a way to authenticate to a cluster.
type login struct {
	namespace, cluster string
	method             v1beta1.AuthenticationType
}

func loginAt(h home, method v1beta1.AuthenticationType) login {
	return login{cmp.Or(h.cluster.Namespace, h.namespace), h.cluster.Name, method}
}

func (l login) hasClusterOf(other login) bool {
	return l.cluster == other.cluster && cmp.Or(l.namespace, other.namespace) == cmp.Or(other.namespace, l.namespace)
}

type userLogin struct {
	source  *field
	hasACLs bool
	login
}

// logins matches users with listeners, which the input can have in any order.
type logins struct {
	offered []login
	users   []userLogin
}

func (l *logins) addListeners(h home, listeners []v1beta1.Listener) {
	for _, listener := range listeners {
		l.offered = append(l.offered, loginAt(h, listener.Authentication.Type))
	}
}

func (l *logins) reportPowerless() {
	for _, user := range l.users {
		if !user.hasACLs && !user.source.doc.isSuperUser {
			user.source.note(Changed, "the user has no ACLs: add produce, consume or acls")
		}
	}
}

func (l *logins) reportUnserved() {
	for _, user := range l.users {
		isServed := slices.ContainsFunc(l.offered, func(o login) bool { return user.hasClusterOf(o) && o.method == user.method })
		if hasCredentials(user.method) && !isServed && slices.ContainsFunc(l.offered, user.hasClusterOf) {
			user.source.note(Changed, fmt.Sprintf("no listener accepts this user, so it will not become Ready: add one with %s authentication", user.method))
		}
	}
}
