package machine

import "time"

// How Koperator carries out every operation. There is no setting for any of it. What every plan has in common is in
// client.PlanParameters.
const (
	// proposalDeadline is how long Cruise Control may take to make a plan.
	proposalDeadline = 30 * time.Minute
	// stalledAfter is how long nothing may move before the condition Stalled is True. The execution goes on.
	stalledAfter = 30 * time.Minute
	// maxDrift is how much a plan may differ from the approved one, in percent of its movements.
	maxDrift = 10

	// After a failure that may pass, there are up to retryLimit more attempts: the first after firstRetry, each further one
	// after twice as long, up to lastRetry.
	retryLimit = 6
	firstRetry = 30 * time.Second
	lastRetry  = 10 * time.Minute
	// arrivalTime is how long a removal waits for a new broker, which may first need a machine and its image.
	arrivalTime = 10 * time.Minute
	// restartLimit is how many more attempts there are because Cruise Control was lost. They are not counted as retries.
	restartLimit = 10

	// SettleTime is how old Cruise Control's view of Kafka can be, and a little more: a plan that it makes earlier after a
	// change may be the right one for the time before the change.
	SettleTime = 12 * time.Second
	// planAge is how old a plan may be when it is executed. An older one is made again.
	planAge = time.Minute
	// answerTimeout is how long the client waits for an answer, and a little more: a request that has not arrived by then
	// never will.
	answerTimeout = 40 * time.Second
	// restartTime is how long an operation waits for Cruise Control to run again before it gives back the grant of the cluster.
	restartTime = 5 * time.Minute
	// logDirsTime is how long a broker may take to say what is on its volumes. Then the grant is given back: the restart of a broker that
	// hangs needs it.
	logDirsTime = 5 * time.Minute
	// obstructedPause is how long other operations go first when something is in the way of one.
	obstructedPause = time.Minute
	// repairPause is how long a rebalance waits before it looks at a failed volume again.
	repairPause = 5 * time.Minute

	// blockedTime is how long the built-in engine keeps the grant while nothing can move: long enough for a broker to restart.
	blockedTime = 2 * time.Minute
	// metadataLag is how far a broker's metadata may be behind the controller's.
	metadataLag = 5 * time.Second
	// uncordonTime is how long the built-in engine waits for broker-manager to uncordon a volume.
	uncordonTime = 30 * time.Second
)

// How often an operation looks at Cruise Control and Kafka.
const (
	whileMoving   = time.Second
	whilePlanning = 3 * time.Second
	whileEnding   = 5 * time.Second
	whileBusy     = 10 * time.Second
	whileWaiting  = 30 * time.Second
)
