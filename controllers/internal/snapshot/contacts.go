package snapshot

import (
	"net"
	"time"

	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/kafka"
)

// probeLag is how much later than the kubelet a probe may find an open port.
const probeLag = 3 * time.Second

// reachesAnyNode is false if broker-manager itself is cut off, which says nothing about a single node.
func (in *Inputs) reachesAnyNode() bool {
	for _, c := range in.Contacts {
		if c.Reach != "" && !c.Reach.IsLost() {
			return true
		}
	}
	return false
}

// noteContact corrects the message of a node that is believed to run. Its state stays, so that no plan hangs on this process's own network.
func (c *Cluster) noteContact(n *Node) {
	contact := c.Contacts[n.ID]
	seemsToRun := n.State.Serves() || n.State.Kind == nodestate.Hanging || n.State.Reason == nodestate.ReasonFenced
	if !contact.Reach.IsLost() || !seemsToRun {
		return
	}
	ip, _, _ := net.SplitHostPort(contact.Address)
	isOutdated := ip != n.Pod.Status.PodIP || c.Now.Sub(n.Running.ReadySince).Abs() < probeLag
	if isOutdated {
		return
	}
	n.IsUnreachable = true
	n.State.Message = "it is unreachable: its port refuses connections"
	if contact.Reach == kafka.Silent {
		n.State.Message = "it is unreachable: Kubernetes Node " + n.Pod.Spec.NodeName + " is down, or cut off from broker-manager"
	}
}
