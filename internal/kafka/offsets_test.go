package kafka

import (
	"fmt"
	"reflect"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// answerOffsets gives the partitions of topic a the offsets 10 to 50. Each group has committed 20 for partition 0, and nothing for
// partition 1. One more group, g0, cannot be read.
func (f *fakeCluster) answerOffsets(groups int) {
	f.answer(kmsg.ListOffsets.Int16(), func(_ int32, req kmsg.Request) (kmsg.Response, error) {
		resp, topic := req.ResponseKind().(*kmsg.ListOffsetsResponse), kmsg.ListOffsetsResponseTopic{Topic: "a"}
		for _, p := range req.(*kmsg.ListOffsetsRequest).Topics[0].Partitions {
			offset := map[int64]int64{LogStart: 25, earliestLocalOffset: 10, latestOffset: 50}[p.Timestamp]
			topic.Partitions = append(topic.Partitions, kmsg.ListOffsetsResponseTopicPartition{Partition: p.Partition, Offset: offset})
		}
		resp.Topics = append(resp.Topics, topic)
		return resp, nil
	})
	f.answer(kmsg.ListGroups.Int16(), func(_ int32, req kmsg.Request) (kmsg.Response, error) {
		resp := req.ResponseKind().(*kmsg.ListGroupsResponse)
		if req.(*kmsg.ListGroupsRequest).TypesFilter[0] == "share" {
			return resp, nil
		}
		for i := range groups + 1 {
			resp.Groups = append(resp.Groups, kmsg.ListGroupsResponseGroup{Group: fmt.Sprint("g", i), GroupState: "Empty"})
		}
		return resp, nil
	})
	commits := []kmsg.OffsetFetchResponseGroupTopic{{
		Topic: "a", TopicID: f.TopicInfo("a").TopicID,
		Partitions: []kmsg.OffsetFetchResponseGroupTopicPartition{{Partition: 0, Offset: 20}, {Partition: 1, Offset: -1}},
	}}
	f.answer(kmsg.OffsetFetch.Int16(), func(_ int32, req kmsg.Request) (kmsg.Response, error) {
		resp := req.ResponseKind().(*kmsg.OffsetFetchResponse)
		for _, g := range req.(*kmsg.OffsetFetchRequest).Groups {
			group := kmsg.OffsetFetchResponseGroup{Group: g.Group, Topics: commits}
			if g.Group == "g0" {
				group.Topics, group.ErrorCode = nil, kerr.UnknownServerError.Code
			}
			resp.Groups = append(resp.Groups, group)
		}
		return resp, nil
	})
}

func (f *fakeCluster) requireSmallOffsetFetches(t *testing.T) {
	t.Helper()
	for _, s := range f.sent(kmsg.OffsetFetch) {
		if groups := len(s.req.(*kmsg.OffsetFetchRequest).Groups); groups > 100 {
			t.Fatalf("one request asks for the commits of %d groups", groups)
		}
	}
}

func TestOffsetsSumCommitsInBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakeCluster(t, 1, kfake.SeedTopics(2, "a"))
		admin := f.admin()
		partitions := mustDescribe(t, admin).Partitions
		f.answerOffsets(250)
		got, err := admin.Offsets(t.Context(), partitions)
		want := map[TopicPartition]Offsets{
			{Topic: "a"}:               {Start: 10, End: 50, Committed: 250 * 20, Groups: 250},
			{Topic: "a", Partition: 1}: {Start: 10, End: 50},
		}
		if err == nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, %v", got, err)
		}
		f.requireSmallOffsetFetches(t)
	})
}

func TestLagsReadCommitsInBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakeCluster(t, 1, kfake.SeedTopics(2, "a"))
		admin := f.admin()
		mustDescribe(t, admin)
		f.answerOffsets(250)
		lags, err := admin.Lags(t.Context())
		if err == nil || len(lags) != 250 || lags[0].Records != 25 { // five unread records are deleted
			t.Errorf("got %d lags, starting with %+v, %v", len(lags), lags[:min(len(lags), 1)], err)
		}
		f.requireSmallOffsetFetches(t)
	})
}
