package store_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/store"
)

// slowLink carries everything that is sent to one node, in order. Only chunks and entries take time.
type slowLink struct {
	to    node.ID
	rate  int // bytes per second
	queue []node.Message
	sent  int // how many bytes of the first message have crossed the link
}

// payload returns how many bytes of a snapshot or of the log m carries.
func payload(m node.Message) (size int) {
	switch body := m.Body.(type) {
	case catchup.Chunk:
		size = len(body.Data)
	case replication.AppendEntries:
		for _, e := range body.Entries {
			size += len(e.Record)
		}
	}
	return size
}

// pass lets d pass. Messages on all other links arrive at once.
func (l *slowLink) pass(w *cluster07.Cluster, d time.Duration) {
	w.Pass(d)
	l.sent += int(time.Duration(l.rate) * d / time.Second)

	for {
		switch {
		case len(w.InFlight) > 0:
			m := w.InFlight[0]
			w.InFlight = w.InFlight[1:]
			if m.To == l.to {
				l.queue = append(l.queue, m)
			} else {
				w.Arrive(m)
			}
		case len(l.queue) > 0:
			m := l.queue[0]
			if l.sent < payload(m) {
				return
			}
			l.queue = l.queue[1:]
			l.sent = 0
			w.Arrive(m)
		default:
			l.sent = 0
			return
		}
	}
}

// The last node needs a snapshot and the log after it, and the majority needs that node. A whole chunk
// holds up the heartbeats for longer than the election timeout. With five nodes, two can take turns
// at leading.
func TestAVoterBehindASlowLinkGetsItsSnapshot(t *testing.T) {
	for _, c := range []struct{ nodes, rate int }{{3, 256 << 10}, {3, 128 << 10}, {5, 256 << 10}, {5, 128 << 10}} {
		t.Run(fmt.Sprintf("%d nodes, %d KiB a second", c.nodes, c.rate>>10), func(t *testing.T) {
			var config store.Config
			config.Catchup.Every = 3_000_000
			w := cluster07.New(c.nodes, config)
			require.NoError(t, w.StartAll())
			w.Settle()

			slow := w.Members[c.nodes-1]
			play(t, w, "kill "+slow.ID.String(), "wait 11s", "fill n1 30 size=100000", "wait 1s")
			require.Greater(t, w.Leader().Log.First(), uint64(30), "the log has been cut")
			play(t, w, "fill n1 15 size=100000", "wait 1s")
			for _, m := range w.Members[c.nodes/2 : c.nodes-1] {
				play(t, w, "kill "+m.ID.String())
			}
			play(t, w, "start "+slow.ID.String())

			link := slowLink{to: slow.ID, rate: c.rate}
			for end := w.Now + time.Minute; w.Now < end; {
				link.pass(w, 10*time.Millisecond)
			}
			leader := w.Leader()
			require.NotNil(t, leader)
			require.Equal(t, leader.Log.Last().Index, slow.LastApplied, "in term %v", leader.Term)
		})
	}
}
