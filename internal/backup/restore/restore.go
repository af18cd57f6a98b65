// Package restore runs the tasks of a restore that talk to the target cluster. Each can be repeated.
package restore

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/targetplan"
	"koperator.dev/koperator/internal/backup/task"
)

// ErrRefused means that the target is unsuitable, and was not changed.
var ErrRefused = errors.New("refused")

// Restore is a checkpoint and its target.
type Restore struct {
	task.Restore
	archive.Point
	// CAs are the fingerprints of the target's CA certificates.
	CAs []string
	// Kafka has an administrator's permissions.
	Kafka *kafkaclient.Client
	// Say reports progress.
	Say func(format string, args ...any)

	// losses and isEmpty are set by Choose.
	losses  []ledger.Loss
	isEmpty bool
	// points has the checkpoint of each topic, if they differ. Checkpoint then merges them, and latest is the backup's last.
	points map[string]archive.Point
	latest archive.Point
}

func (r *Restore) plan(ctx context.Context) (*targetplan.Plan, error) {
	r.Say("reading the backup's indexes")
	sizes, err := r.sizes(ctx)
	if err != nil {
		return nil, err
	}
	var target targetplan.Target
	err = r.await(ctx, time.Minute, func() (err error) {
		target, err = r.readTarget(ctx)
		return err
	})
	if err != nil {
		return nil, err
	}
	return targetplan.New(r.Checkpoint, r.Restore, sizes, target), nil
}

// Propose changes nothing.
func (r *Restore) Propose(ctx context.Context) (*task.Proposal, error) {
	p, err := r.plan(ctx)
	if err != nil {
		return nil, err
	}
	if err := r.createTopics(ctx, p, true); err != nil {
		p.Refusals = append(p.Refusals, err.Error())
	}
	p.AddLosses(r.losses)
	p.Notes = append(p.Notes, r.describePoints()...)
	if err := r.checkGroupSettings(ctx, p); err != nil {
		return nil, err
	}
	if r.IsOrigin {
		p.Notes = append(p.Notes, "The last cluster was restored from this checkpoint, and has none of its own, so the records written to it are lost")
	}
	if r.isEmpty && r.Checkpoint.Time.Before(r.Window.Until) && len(p.Refusals) == 0 {
		p.Refusals = append(p.Refusals, "this checkpoint has no records: choose another one with spec.time (--time)")
	}
	hadStalled := false
	if r.Time.IsZero() && !r.IsOrigin {
		if hadStalled, err = r.latest.HadStalled(ctx); err != nil {
			return nil, err
		}
	}
	if hadStalled {
		p.Notes = append(p.Notes, "The backup HAD STALLED: the cluster kept running after this checkpoint, and its later records are not restored")
	}
	access, err := r.addAccess(ctx, p)
	if err != nil {
		return nil, err
	}
	text := p.Describe(format.Stamp(r.Checkpoint.Time), r.Window.String())
	proposal := &task.Proposal{
		Checkpoint: r.Checkpoint.Time, Text: text, Refusals: p.Refusals, IsEmpty: r.isEmpty && r.Time.IsZero(), Owner: r.Checkpoint.Owner, Lacks: p.Lacks(),
		Held: p.Held, DefaultRetention: p.DefaultRetention(), Suspended: p.Suspended, Undo: p.Undo(), HadStalled: hadStalled, Access: access,
		Later: r.Later,
	}
	if len(r.points) > 0 {
		proposal.Latest = r.latest.Checkpoint.Time
	}
	return proposal, nil
}

func (r *Restore) addAccess(ctx context.Context, p *targetplan.Plan) (task.Access, error) {
	if r.Topic != "" {
		return task.Access{}, nil
	}
	newest, err := r.Newest(ctx)
	if err != nil {
		return task.Access{}, fmt.Errorf("looking for revoked ACLs: %w", err)
	}
	return p.AddAccess(newest), nil
}

// Prepare creates the topics, and returns once every replica exists and has room.
func (r *Restore) Prepare(ctx context.Context) error {
	p, err := r.plan(ctx)
	if err != nil {
		return err
	}
	if len(p.Refusals) > 0 {
		return fmt.Errorf("%w: %s", ErrRefused, strings.Join(p.Refusals, "; "))
	}
	r.Say("creating the topics (%d)", len(p.Topics))
	if err := r.createTopics(ctx, p, false); err != nil {
		return err
	}
	for _, t := range p.Topics {
		if err := r.adjustExisting(ctx, t); err != nil {
			return err
		}
	}
	var volumes []targetplan.Volume
	err = r.await(ctx, patience, func() (err error) {
		volumes, err = r.placed(ctx, p)
		return err
	})
	if err != nil {
		return err
	}
	if overfull := p.Overfull(volumes); len(overfull) > 0 {
		return errors.New(strings.Join(overfull, "; "))
	}
	return nil
}

// partitionsPerRequest stays below the 10,000 records that the controller accepts in one operation.
const partitionsPerRequest = 1000

func (r *Restore) createTopics(ctx context.Context, p *targetplan.Plan, validateOnly bool) error {
	for topics := p.Topics; len(topics) > 0; {
		request := kmsg.NewPtrCreateTopicsRequest()
		request.ValidateOnly = validateOnly
		for size := 0; len(topics) > 0 && size < partitionsPerRequest; topics = topics[1:] {
			if t := topics[0]; t.Existing == 0 {
				request.Topics, size = append(request.Topics, creationOf(t)), size+len(t.Sizes)+len(t.Config)
			}
		}
		if len(request.Topics) == 0 {
			continue
		}
		response, err := request.RequestWith(ctx, r.Kafka)
		if err != nil {
			return fmt.Errorf("creating topics: %w", err)
		}
		for _, t := range response.Topics {
			if err := kerr.ErrorForCode(t.ErrorCode); err != nil {
				return fmt.Errorf("the cluster rejects topic %s: %s", t.Topic, ptr.Deref(t.ErrorMessage, err.Error()))
			}
		}
	}
	return nil
}

func creationOf(t targetplan.Topic) kmsg.CreateTopicsRequestTopic {
	creation := kmsg.CreateTopicsRequestTopic{Topic: t.Name, NumPartitions: int32(len(t.Sizes)), ReplicationFactor: t.ReplicationFactor}
	for key, value := range t.Config {
		creation.Configs = append(creation.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: key, Value: &value})
	}
	return creation
}

func (r *Restore) adjustExisting(ctx context.Context, t targetplan.Topic) error {
	if t.Existing == 0 {
		return nil
	}
	if t.Existing < len(t.Sizes) {
		responses, err := r.Kafka.Admin.UpdatePartitions(ctx, len(t.Sizes), t.Name)
		if err := errors.Join(err, responses.Error()); err != nil {
			return fmt.Errorf("adding partitions to topic %s: %w", t.Name, err)
		}
	}
	return r.configure(ctx, t.Name, t.Config)
}

func (r *Restore) configure(ctx context.Context, topic string, config map[string]string) error {
	if len(config) == 0 {
		return nil
	}
	var changes []kadm.AlterConfig
	for key, value := range config {
		changes = append(changes, kadm.AlterConfig{Op: kadm.SetConfig, Name: key, Value: &value})
	}
	responses, err := r.Kafka.Admin.AlterTopicConfigs(ctx, changes, topic)
	for _, response := range responses {
		if response.Err != nil {
			err = fmt.Errorf("%w %s", response.Err, response.ErrMessage)
		}
	}
	if err != nil {
		return fmt.Errorf("configuring topic %s: %w", topic, err)
	}
	return nil
}

// patience is for a cluster that has just started, or has just created many partitions.
const patience = 5 * time.Minute

// await retries until a check passes, and otherwise returns its last error.
func (r *Restore) await(ctx context.Context, limit time.Duration, check func() error) (last error) {
	_ = wait.PollUntilContextTimeout(ctx, 500*time.Millisecond, limit, true, func(context.Context) (bool, error) {
		if last = check(); last != nil {
			r.Say("waiting: %v", last)
		}
		return last == nil, nil
	})
	return last
}
