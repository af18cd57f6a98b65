package kafkacluster

import (
	"context"
	"errors"
	"fmt"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/kafka"
)

var errMayBeFiltered = errors.New("the metadata log cannot be read, and a custom authorizer may hide topics in the brokers' responses: " +
	"check that the authorizer honors super.users, and that Koperator reaches the controllers and supports this Kafka version")

// unfiltered discards partitions that have passed through a custom authorizer: a broker with hidden topics would look empty and safe to
// stop. Kafka returns the metadata log and the log directories whole or not at all.
func unfiltered(a snapshot.Answers, c *snapshot.Cluster) snapshot.Answers {
	hasCustom := func(n *snapshot.Node) bool { return n.CustomAuthorizer() != "" }
	if a.Kafka != nil && a.Kafka.FromBroker && (desired.CustomAuthorizer(c.Resource) != "" || c.Any(hasCustom)) {
		a.Kafka, a.Err = nil, errors.Join(a.Err, errMayBeFiltered, a.Kafka.LogErr)
	}
	return a
}

// probeAuthorizer sends a privileged request to the first node that has a new custom authorizer. A controller that denies super
// users looks healthy while it follows, but a majority of them elects no leader.
func probeAuthorizer(ctx context.Context, admin kafka.Admin, c *snapshot.Cluster) error {
	class := desired.CustomAuthorizer(c.Resource)
	if class == "" || !c.Any(c.AwaitsAuthorizer) {
		return nil
	}
	ids := c.IDs(func(n *snapshot.Node) bool {
		return n.Running.IsReady && n.HasLivePod() && n.CustomAuthorizer() == class
	})
	if len(ids) == 0 {
		return nil
	}
	if _, err := admin.DynamicConfig(ctx, ids[0]); err != nil {
		return fmt.Errorf("%s has not accepted Koperator since it got %s, which must honor super.users without trimming the names: %w", c.Node(ids[0]).Title(), class, err)
	}
	return nil
}
