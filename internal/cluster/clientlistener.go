package cluster

import (
	"fmt"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// ClientListener chooses the listener for a resource's workers, unless its spec.listener names one. The reserved listeners would need a
// restart to accept another principal.
func ClientListener(kc *v1beta1.KafkaCluster, name string) (v1beta1.Listener, error) {
	usable := slices.DeleteFunc(slices.Clone(kc.Spec.Listeners), func(l v1beta1.Listener) bool {
		isOther := name != "" && l.Name != name
		return isOther || !slices.Contains([]v1beta1.AuthenticationType{v1beta1.AuthenticationTLS, v1beta1.AuthenticationSCRAM, v1beta1.AuthenticationNone}, AuthenticationOf(l))
	})
	switch {
	case len(usable) > 0:
		return slices.MinFunc(usable, func(a, b v1beta1.Listener) int { return drawbacks(a) - drawbacks(b) }), nil
	case name != "":
		return v1beta1.Listener{}, fmt.Errorf("the KafkaCluster %s has no listener %s with TLS or SCRAM authentication: correct or remove spec.listener", kc.Name, name)
	}
	return v1beta1.Listener{}, fmt.Errorf("the KafkaCluster %s has no listener with TLS or SCRAM authentication: add one to its spec.listeners", kc.Name)
}

// drawbacks weighs a listener's shortcomings, the worst first.
func drawbacks(l v1beta1.Listener) (weight int) {
	for _, has := range []bool{AuthenticationOf(l) == v1beta1.AuthenticationNone, l.External != nil || l.Direct != nil, l.AllowedPeers != nil, !IsEncrypted(l)} {
		if weight *= 2; has {
			weight++
		}
	}
	return weight
}
