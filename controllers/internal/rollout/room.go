package rollout

import (
	"fmt"

	"koperator.dev/koperator/controllers/internal/brake"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/snapshot"
)

// whyUnprotected says why a node needs another Pod to be safe from a full volume.
func (s *Survey) whyUnprotected(n *snapshot.Node) string {
	if n.Running.LacksRoomCheck {
		for _, v := range s.NearlyFull {
			if v.Broker == n.ID {
				return fmt.Sprintf("volume %s is over %d%% full, and this Pod would start Kafka even on a full volume", v.Name, brake.NearlyFullPercent)
			}
		}
	}
	for _, reserve := range n.Reserves(n.Running.ReleasedReserves) {
		if !reserve.Released {
			return fmt.Sprintf("volume %s gets its reserve back", reserve.Volume)
		}
	}
	return ""
}

// fullHold keeps a broker serving from its other volumes. A user who has made room in another way requests the restart.
func fullHold(n *snapshot.Node) Hold {
	if v := n.StaysFull(); v != nil && n.State.Serves() && !n.Running.RestartRequested {
		return Hold{nodestate.ReasonVolumeFull, fmt.Sprintf("volume %s is full, so Kafka would not start again: raise its size", v.Name)}
	}
	return Hold{}
}
