package kafkaclient

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/backup/format"
)

// ACLs reads all ACLs. A cluster without an authorizer has none.
func (c *Client) ACLs(ctx context.Context) (acls []format.ACL, _ error) {
	request := &kmsg.DescribeACLsRequest{
		ResourceType: kmsg.ACLResourceTypeAny, ResourcePatternType: kmsg.ACLResourcePatternTypeAny, Operation: kmsg.ACLOperationAny, PermissionType: kmsg.ACLPermissionTypeAny,
	}
	response, err := request.RequestWith(ctx, c)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if errors.Is(err, kerr.SecurityDisabled) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading ACLs: %w", err)
	}
	for _, r := range response.Resources {
		for _, a := range r.ACLs {
			acls = append(acls, format.ACL{
				Principal: a.Principal, Host: a.Host, ResourceType: int8(r.ResourceType), ResourceName: r.ResourceName,
				PatternType: int8(r.ResourcePatternType), Operation: int8(a.Operation), Permission: int8(a.PermissionType),
			})
		}
	}
	return acls, nil
}

// entriesPerRequest is small, because Kafka's time for CreateAcls is quadratic.
const entriesPerRequest = 1000

// CreateACLs is idempotent.
func (c *Client) CreateACLs(ctx context.Context, acls []format.ACL) error {
	for group := range slices.Chunk(acls, entriesPerRequest) {
		request := kmsg.NewPtrCreateACLsRequest()
		for _, a := range group {
			request.Creations = append(request.Creations, kmsg.CreateACLsRequestCreation{
				Principal: a.Principal, Host: a.Host, ResourceType: kmsg.ACLResourceType(a.ResourceType), ResourceName: a.ResourceName,
				ResourcePatternType: kmsg.ACLResourcePatternType(a.PatternType), Operation: kmsg.ACLOperation(a.Operation), PermissionType: kmsg.ACLPermissionType(a.Permission),
			})
		}
		response, err := request.RequestWith(ctx, c)
		if err != nil {
			return fmt.Errorf("creating ACLs: %w", err)
		}
		for i, result := range response.Results {
			if err := kerr.ErrorForCode(result.ErrorCode); err != nil {
				return fmt.Errorf("creating an ACL of %s: %w", group[i].Principal, err)
			}
		}
	}
	return nil
}

// Quotas reads the quotas of all users, client IDs and IP addresses.
func (c *Client) Quotas(ctx context.Context) (quotas []format.Quota, _ error) {
	described, err := c.Admin.DescribeClientQuotas(ctx, false, nil)
	if err != nil {
		return nil, fmt.Errorf("reading quotas: %w", err)
	}
	for _, d := range described {
		quota := format.Quota{Entity: map[string]*string{}, Values: map[string]float64{}}
		for _, part := range d.Entity {
			quota.Entity[part.Type] = part.Name
		}
		for _, value := range d.Values {
			quota.Values[value.Key] = value.Value
		}
		quotas = append(quotas, quota)
	}
	return quotas, nil
}

func (c *Client) SetQuotas(ctx context.Context, quotas []format.Quota) error {
	for group := range slices.Chunk(quotas, entriesPerRequest) {
		entries := make([]kadm.AlterClientQuotaEntry, len(group))
		for i, quota := range group {
			for _, kind := range slices.Sorted(maps.Keys(quota.Entity)) {
				entries[i].Entity = append(entries[i].Entity, kadm.ClientQuotaEntityComponent{Type: kind, Name: quota.Entity[kind]})
			}
			for key, value := range quota.Values {
				entries[i].Ops = append(entries[i].Ops, kadm.AlterClientQuotaOp{Key: key, Value: value})
			}
		}
		results, err := c.Admin.AlterClientQuotas(ctx, entries)
		if err != nil {
			return fmt.Errorf("setting quotas: %w", err)
		}
		for _, result := range results {
			if result.Err != nil {
				return fmt.Errorf("setting the quota of %s: %w", result.Entity, result.Err)
			}
		}
	}
	return nil
}
