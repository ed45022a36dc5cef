package replication_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster05"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/guard"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

const (
	tick    = 10 * time.Millisecond // how much time passes between two deliveries
	aWhile  = time.Second           // enough for a lost message to be noticed and made up for
	silence = 50 * time.Millisecond // the longest silence of a leader
)

// trial is three nodes whose replication may be anybody's. It sees only messages, logs and the
// answers to clients.
type trial struct {
	*script.World
	t          *testing.T
	n1, n2, n3 *script.Member
	network    func(*node.Message) bool // may change a message, and reports whether it arrives; nil means all do
	sent       []node.Message           // every message so far
}

// newTrial returns a cluster that n1 leads, in which a write needs acks disks.
func newTrial(t *testing.T, acks int) *trial {
	w := &trial{World: cluster05.New(3, acks), t: t}
	w.n1, w.n2, w.n3 = w.Members[0], w.Members[1], w.Members[2]
	require.NoError(t, w.StartAll())
	w.run(4 * silence)
	return w
}

// must ends the test unless ok, with the latest events and the promise that is broken.
func (w *trial) must(ok bool, format string, args ...any) {
	if ok {
		return
	}
	var lines []string
	for line := range strings.Lines(w.Text.String()) {
		if !slices.Contains(lines[max(0, len(lines)-8):], line) {
			lines = append(lines, line)
		}
	}
	latest := strings.Join(lines[max(0, len(lines)-16):], "  ")
	w.t.Fatalf("the latest events, without repetitions:\n  %s\n%s", latest, fmt.Sprintf(format, args...))
}

// deliver passes messages through the network, and their answers, for a few round trips.
func (w *trial) deliver() {
	for range 10 {
		round := w.InFlight
		w.InFlight = nil
		w.must(len(round) < 2000, "The messages multiply, and no time passes.\nAppendEntriesReply.Sent tells an old refusal from a new one: send again only once.")
		for _, m := range round {
			w.sent = append(w.sent, m)
			if w.network == nil || w.network(&m) {
				w.arrive(m)
			}
		}
	}
}

// arrive delivers a message. If it is acknowledged, both logs must have what the AppendEntriesReply names.
func (w *trial) arrive(m node.Message) {
	before := len(w.InFlight)
	w.Arrive(m)
	from, to := w.Members[m.From-1], w.Members[m.To-1]
	for _, answer := range w.InFlight[before:] {
		a, _ := answer.Body.(replication.AppendEntriesReply)
		if a.Success && from.Node != nil && from.Leads && from.Term == a.Term {
			w.must(to.Log.Has(a.At) && from.Log.Has(a.At), "%v says that it has the leader's log up to %v, but the two logs do not share that position.\nCheck Prev, replace an entry of another term, and acknowledge only as far as the message goes.", to.ID, a.At)
		}
	}
}

func (w *trial) run(d time.Duration) {
	for end := w.Now + d; w.Now < end; w.Pass(tick) {
		w.deliver()
	}
	w.deliver()
}

// do runs a line of a conversation, such as "rot n2".
func (w *trial) do(lines ...string) {
	for _, line := range lines {
		w.Say("(%s)", line)
		require.NoError(w.t, w.Do(script.Line{Words: strings.Fields(line)}))
	}
}

// upTo lets an AppendEntries carry no entry after index, as if the rest had not fitted into it.
func (w *trial) upTo(index uint64) {
	w.Say("(no entry after %d arrives)", index)
	w.network = func(m *node.Message) bool {
		if a, ok := m.Body.(replication.AppendEntries); ok {
			a.Entries = slices.DeleteFunc(slices.Clone(a.Entries), func(e node.Entry) bool { return e.Index > index })
			m.Body = a
		}
		return true
	}
}

// forge delivers an AppendEntries that no node has sent, as if a leader of this cluster had.
func (w *trial) forge(from, to node.ID, m replication.AppendEntries) {
	w.arrive(node.Message{From: from, To: to, Body: m, Header: guard.AppendHeader{ClusterID: w.n1.Log.ClusterID}})
}

// again redelivers all messages that one node has sent to another, oldest first.
func (w *trial) again(from, to *script.Member, sent []node.Message) {
	w.Say("(old messages from %v reach %v)", from.ID, to.ID)
	for _, m := range sent {
		if m.From == from.ID && m.To == to.ID {
			w.arrive(m)
		}
	}
}

// agree lets a while pass. Then every node that is up must have the leader's log.
func (w *trial) agree(leader *script.Member, advice string) {
	w.run(aWhile)
	for _, m := range w.Members {
		if m.Node != nil {
			w.must(m.Log.Last() == leader.Log.Last(), "Every message has arrived for a second. The log of %v, which leads, ends at %v, and %v's at %v.\n%s", leader.ID, leader.Log.Last(), m.ID, m.Log.Last(), advice)
		}
	}
}

// outcome is what a client has been told so far.
type outcome struct {
	answered bool
	replication.ReadResult
}

func (o *outcome) ok() bool { return o.answered && o.Err == nil }

func (w *trial) write(m *script.Member) *outcome {
	o := new(outcome)
	w.Say("(a client writes at %v)", m.ID)
	w.Turn(m, replication.Write{Request: machine.Request{Command: kv.Put("k", nil)}, Reply: func(r replication.Result) {
		o.answered, o.At, o.Err = true, r.At, r.Err
	}})
	return o
}

// read begins a read whose client waits for two seconds.
func (w *trial) read(m *script.Member, level replication.Level, seen node.Position) *outcome {
	o := new(outcome)
	looked := false
	w.Say("(a client reads at %v: level %s, seen %v)", m.ID, level, seen)
	w.Turn(m, replication.Read{
		Level: level, Seen: seen, Deadline: w.Now + 2*aWhile,
		View: func(*machine.Machine) { looked = true },
		Reply: func(s replication.ReadResult) {
			w.must(!o.answered, "%v has answered a read twice. Remove it from r.reads.", m.ID)
			w.must(looked || s.Err != nil, "%v has answered a read without calling View.", m.ID)
			o.answered, o.ReadResult = true, s
		},
	})
	return o
}
