Given a leaving broker that was the last in-sync replica, and has lost all its PVCs.
- The removal of broker 102 waits (VolumeLost): its PVCs are gone, and payments-0 has no leader (broker 100 has an older one, and can lead with it after an unclean election; it loses that if this node starts empty first).
