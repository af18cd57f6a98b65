package machine

import "time"

// Fixed limits and timeouts of every operation. The fixed request parameters are in client.PlanParameters.
const (
	// proposalDeadline is how long Cruise Control may take to make a plan.
	proposalDeadline = 30 * time.Minute
	// stalledAfter is how long without progress makes the Stalled condition True. The execution continues.
	stalledAfter = 30 * time.Minute
	// maxDrift is how much a plan may differ from the approved one, in percent of its movements.
	maxDrift = 10

	// A transient failure is retried up to retryLimit times, with exponential backoff from firstRetry to lastRetry.
	retryLimit = 6
	firstRetry = 30 * time.Second
	lastRetry  = 10 * time.Minute
	// arrivalTime is how long a removal waits for a new broker, which may first need a worker node and an image pull.
	arrivalTime = 10 * time.Minute
	// restartLimit is how many more attempts there are because Cruise Control was lost. They are not counted as retries.
	restartLimit = 10

	// SettleTime slightly exceeds the maximum age of Cruise Control's metadata. A plan computed sooner after a change may be stale.
	SettleTime = 12 * time.Second
	// planAge is how old a plan may be when it is executed. An older one is made again.
	planAge = time.Minute
	// answerTimeout is how long the client waits for an answer, and a little more: a request that has not arrived by then
	// never will.
	answerTimeout = 40 * time.Second
	// restartTime is how long an operation waits for Cruise Control to restart before it releases the grant.
	restartTime = 5 * time.Minute
	// logDirsTime is how long a broker may take to report its log directories. The grant is then released, so that a hung broker can
	// restart.
	logDirsTime = 5 * time.Minute
	// obstructedPause is how long a blocked operation yields to others.
	obstructedPause = time.Minute
	// interruptionPause is how long an attempt runs before a recovery that could not start interrupts it again.
	interruptionPause = 30 * time.Minute
	// repairPause is how long a rebalance waits before it looks at a failed volume again.
	repairPause = 5 * time.Minute

	// blockedTime is how long the built-in engine keeps the grant while nothing can move: long enough for a broker to restart.
	blockedTime = 2 * time.Minute
	// metadataLag is how far a broker's metadata may be behind the controller's.
	metadataLag = 5 * time.Second
	// uncordonTime is how long the built-in engine waits for broker-manager to uncordon a volume.
	uncordonTime = 30 * time.Second
)

// Intervals for polling Cruise Control and Kafka.
const (
	whileMoving   = time.Second
	whilePlanning = 3 * time.Second
	whileEnding   = 5 * time.Second
	whileBusy     = 10 * time.Second
	whileWaiting  = 30 * time.Second
)
