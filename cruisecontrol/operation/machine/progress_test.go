package machine

import (
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestNearlyEmptyPartitionsGiveNoETA(t *testing.T) {
	m := &machine{}
	m.Now = time.Unix(1000, 0)
	p := &v1beta1.OperationProgress{DataTotal: 22 * megabyte, LastAdvance: timeOf(m.Now)}
	move := func(bytes int64) {
		before := *p
		m.Now, p.DataMoved = m.Now.Add(2*time.Second), p.DataMoved+bytes
		m.noteProgress(p, &before)
	}
	if move(300); p.ETASeconds != nil {
		t.Errorf("after 300 bytes, the ETA is %d s", *p.ETASeconds)
	}
	if move(2 * megabyte); p.ETASeconds == nil || *p.ETASeconds != 19 {
		t.Errorf("at 1 MiB/s, got %+v, want an ETA of 19 s", p)
	}
}
