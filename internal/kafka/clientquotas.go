package kafka

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// The types of components in an Entity.
const (
	userEntity     = "user"
	clientIDEntity = "client-id"
)

// DefaultClientID stands for each client ID without a quota of its own.
const DefaultClientID = ""

// nameOrDefault returns nil for DefaultUser and DefaultClientID.
func nameOrDefault(name string) *string {
	if name == "" {
		return nil
	}
	return &name
}

// anyOf matches every name of a type, and its default.
func anyOf(entityType string) kmsg.DescribeClientQuotasRequestComponent {
	return kmsg.DescribeClientQuotasRequestComponent{EntityType: entityType, MatchType: kmsg.QuotasMatchTypeAny}
}

// ClientQuotas are the quotas that users have for client IDs, by user, client ID and key. For each key, Kafka prefers them to the
// quotas of the user alone: first the user's, and then those of DefaultUser. Those of NoUser come after every quota of a user.
type ClientQuotas map[string]map[string]map[string]float64

// NoUser stands for the quotas of a client ID alone. Kafka trims the names of users, so none has this one.
const NoUser = " "

// ClientQuotaChange changes the quotas that a user has for a client ID. DefaultUser and DefaultClientID name the defaults.
type ClientQuotaChange struct {
	User, ClientID string
	QuotaChange
}

// ClientQuotas implements Admin.
func (c *userAdmin) ClientQuotas(ctx context.Context) (ClientQuotas, error) {
	found, err := c.router.sender().DescribeQuotas(ctx, anyOf(userEntity), anyOf(clientIDEntity))
	if err != nil {
		return nil, err
	}
	alone, err := c.router.sender().DescribeQuotas(ctx, anyOf(clientIDEntity))
	if err != nil {
		return nil, err
	}
	quotas := ClientQuotas{}
	for _, q := range append(found, alone...) {
		user := NoUser
		if name, hasUser := q.Entity[userEntity]; hasUser {
			user = deref(name)
		}
		for key, value := range q.Values {
			quotas.Set(user, deref(q.Entity[clientIDEntity]), key, value)
		}
	}
	return quotas, nil
}

// AlterClientQuotas implements Admin.
func (c *userAdmin) AlterClientQuotas(ctx context.Context, changes ...ClientQuotaChange) error {
	var entries []kmsg.AlterClientQuotasRequestEntry
	for _, change := range changes {
		entries = append(entries, change.Of(Entity{userEntity: nameOrDefault(change.User), clientIDEntity: nameOrDefault(change.ClientID)}))
	}
	return c.router.sender().AlterQuotas(ctx, entries...)
}

// Set adds one quota.
func (q ClientQuotas) Set(user, clientID, key string, value float64) {
	if q[user] == nil {
		q[user] = map[string]map[string]float64{}
	}
	if q[user][clientID] == nil {
		q[user][clientID] = map[string]float64{}
	}
	q[user][clientID][key] = value
}
