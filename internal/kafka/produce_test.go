package kafka

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestProduce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakeCluster(t, 3, kfake.SeedTopics(1, "load"))
		f.answer(kmsg.ApiVersions.Int16(), nil) // only those that kfake has
		admin, at := f.admin(), time.UnixMilli(1_800_000_000_000)
		values := slices.Repeat([][]byte{[]byte("size")}, 60_000) // more than the client buffers
		if err := admin.Produce(t.Context(), "load", at, slices.Values(values)); err != nil {
			t.Fatal(err)
		}
		consumer, err := kgo.NewClient(kgo.SeedBrokers(f.ListenAddrs()...), kgo.Dialer(f.dial), kgo.ConsumeTopics("load"))
		if err != nil {
			t.Fatal(err)
		}
		defer consumer.Close()
		fetches := consumer.PollRecords(t.Context(), 1)
		if err := fetches.Err(); err != nil {
			t.Fatal(err)
		}
		first := fetches.Records()[0]
		if end := f.PartitionInfo("load", 0).HighWatermark; end != 60_000 || string(first.Value) != "size" || !first.Timestamp.Equal(at) {
			t.Errorf("%d records, the first of which is %+v", end, first)
		}

		if err := admin.Produce(t.Context(), "missing", at, slices.Values(values)); err == nil {
			t.Error("a write to a missing topic succeeded")
		}
		for _, address := range f.ListenAddrs() {
			f.down.Store(address, "hangs")
		}
		if err := admin.Produce(t.Context(), "load", at, slices.Values(values)); !errors.Is(err, ErrUnreachable) {
			t.Errorf("without brokers: %v", err)
		}
	})
}
