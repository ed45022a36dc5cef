package reads_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/reads"
)

// These tests check exercise 7.3. They look only at what reads return, so a solution may order its
// messages as it likes.

// cluster is a few nodes, of which n1 leads at first.
type cluster struct {
	*script.World
	t         *testing.T
	questions int // how many ReadIndex messages have arrived

	behind time.Duration // how far the followers' clocks are behind the leader's
}

func newCluster(t *testing.T, nodes string) *cluster {
	line := "cluster nodes=" + nodes
	c := &cluster{World: cluster07.Begin(script.Line{Words: strings.Fields(line)}), t: t}
	c.do(line)
	return c
}

// do runs commands in the language of the scripts in testdata.
func (c *cluster) do(lines ...string) {
	for _, line := range lines {
		require.NoError(c.t, c.Do(script.Line{World: c.World, Words: strings.Fields(line)}), line)
	}
}

// run lets time pass. Every message arrives at once, except those that isLate selects, which run returns.
func (c *cluster) run(d time.Duration, isLate func(node.Message) bool) (late []node.Message) {
	const step = 5 * time.Millisecond
	for range d / step {
		for n := 0; len(c.InFlight) > 0; n++ {
			require.Less(c.t, n, 10000, "The nodes never stop sending messages.")
			m := c.onReceiversClock(c.InFlight[0])
			c.InFlight = c.InFlight[1:]
			if isLate(m) {
				late = append(late, m)
				continue
			}
			if _, isQuestion := m.Body.(reads.ReadIndex); isQuestion {
				c.questions++
			}
			c.Arrive(m)
		}
		c.Pass(step)
	}
	return late
}

// onReceiversClock simulates different clocks, although the test has only one. It shifts the time in a
// ReadIndex to the follower's clock, and the time in a ReadIndexReply back again.
func (c *cluster) onReceiversClock(m node.Message) node.Message {
	switch body := m.Body.(type) {
	case reads.ReadIndex:
		body.Sent -= c.behind
		m.Body = body
	case reads.ReadIndexReply:
		body.Sent += c.behind
		m.Body = body
	}
	return m
}

func none(node.Message) bool { return false }

func entriesForN3(m node.Message) bool {
	_, is := m.Body.(replication.AppendEntries)
	return is && m.To == 3
}

func answersAndEntriesForN3(m node.Message) bool {
	_, is := m.Body.(reads.ReadIndexReply)
	return is || entriesForN3(m)
}

// read is a client's read of the key "seat".
type read struct {
	replies int
	isTaken bool
	err     error
}

func (r *read) isStale() bool { return r.replies > 0 && r.err == nil && !r.isTaken }

func (c *cluster) read(at node.ID, level replication.Level) *read {
	r := &read{}
	c.Turn(c.Members[at-1], replication.Read{
		Level:    level,
		Deadline: c.Now + 5*time.Second,
		View:     func(m *machine.Machine) { r.isTaken = m.Map.Get("seat").Version != 0 },
		Reply: func(s replication.ReadResult) {
			r.replies++
			r.err = s.Err
		},
	})
	return r
}

// mustBeFresh lets every message arrive. The read must then have shown that the seat is taken.
func (c *cluster) mustBeFresh(r *read, story string) {
	c.t.Helper()
	c.run(time.Second, none)
	switch {
	case r.isStale():
		c.t.Fatal(story)
	case r.replies == 0:
		c.t.Fatal("The network has worked for a second, and Bob's read at n3 still has no answer.")
	case r.err != nil:
		c.t.Fatalf("Bob's read at n3 could have been answered, and ends with an error: %v.", r.err)
	}
}

func TestAFollowerShowsAWriteThatItHadMissed(t *testing.T) {
	c := newCluster(t, "3")
	c.do("write n1 put seat Alice")
	c.run(10*time.Millisecond, entriesForN3)
	last := c.Members[0].Log.Last()

	r := c.read(3, reads.Linearizable)
	c.run(100*time.Millisecond, entriesForN3)
	c.mustBeFresh(r, "Alice was told that the seat is hers. Then Bob read at n3, which lacked her write, and saw a free seat.\n"+
		"The read must wait until n3 has applied the entry that the leader names.")
	if c.Members[0].Log.Last() != last {
		t.Fatal("The leader's log has grown. A read must add nothing to it.")
	}
}

func TestAnAnswerIsNoGoodForALaterRead(t *testing.T) {
	c := newCluster(t, "3")
	c.read(3, reads.Linearizable)
	late := c.run(20*time.Millisecond, answersAndEntriesForN3)
	c.do("write n1 put seat Alice")
	c.run(10*time.Millisecond, answersAndEntriesForN3)

	r := c.read(3, reads.Linearizable)
	for _, m := range late {
		c.Arrive(m)
	}
	c.mustBeFresh(r, "n3 asked the leader, and the answer was slow. Meanwhile Alice was told that the seat is hers, and then Bob read at n3.\n"+
		"The old answer released his read too, and he saw a free seat. It is good only for the reads that came before the question.")
}

func TestAnAnswerIsNoGoodForALaterReadEvenAfterASecondQuestion(t *testing.T) {
	c := newCluster(t, "3")
	c.read(3, reads.Linearizable)
	late := c.run(20*time.Millisecond, answersAndEntriesForN3)
	c.do("write n1 put seat Alice")
	c.run(10*time.Millisecond, answersAndEntriesForN3)

	r := c.read(3, reads.Linearizable)
	c.run(110*time.Millisecond, answersAndEntriesForN3)
	require.Greater(t, c.questions, 1, "n3 must ask again if no answer comes")
	for _, m := range late {
		c.Arrive(m)
	}
	c.mustBeFresh(r, "n3 asked the leader. Then Alice was told that the seat is hers, Bob read at n3, and n3 asked again.\n"+
		"The first answer released his read, and he saw a free seat. Go by the time that the answer repeats, not by the latest question.")
}

func TestTheLeadersClockMayShowAnotherTime(t *testing.T) {
	const advice = "Times from two clocks cannot be compared, so the answer must repeat the question's Sent."
	c := newCluster(t, "3")
	c.behind = 500 * time.Millisecond
	first := c.read(3, reads.Linearizable)
	late := c.run(20*time.Millisecond, answersAndEntriesForN3)
	c.do("write n1 put seat Alice")
	c.run(10*time.Millisecond, answersAndEntriesForN3)

	r := c.read(3, reads.Linearizable)
	for _, m := range late {
		c.Arrive(m)
	}
	c.run(time.Second, none)
	if first.replies == 0 {
		t.Fatal("n3's clock is half a second behind the leader's, and a read at n3 gets no answer.\n" + advice)
	}
	c.mustBeFresh(r, "n3's clock is half a second behind the leader's. n3 asked, Alice was told that the seat is hers, and then Bob read at n3.\n"+
		"The old answer seemed newer than his read, and he saw a free seat. "+advice)
}

func TestANewLeaderNamesTheWritesOfTheOldOne(t *testing.T) {
	c := newCluster(t, "5")
	c.do("write n1 put seat Alice", "deliver n1 n2", "deliver n1 n3", "deliver n2 n1", "deliver n3 n1")
	c.do("kill n1", "elect n2", "deliver n2 n3") // n3 follows n2, and neither knows that the write is committed

	r := c.read(3, reads.Linearizable)
	c.do("deliver n3 n2 last")
	c.run(100*time.Millisecond, entriesForN3)
	c.mustBeFresh(r, "n1 told Alice that the seat is hers, and died. The new leader n2 had not applied her write yet when n3 asked how far it is.\n"+
		"n2 named an entry before her write, and Bob saw a free seat at n3. Choose the entry only once the leader's own read has succeeded.")
}

func TestAReplacedLeaderDoesNotAnswer(t *testing.T) {
	c := newCluster(t, "5")
	c.do("cut n1 n2 n4 n5", "cut n3 n2 n4 n5", "elect n2", "write n2 put seat Alice", "deliver")

	r := c.read(3, reads.Linearizable)
	c.run(1500*time.Millisecond, none)
	c.do("heal")
	c.mustBeFresh(r, "n1 and n3 were cut off. The others elected n2, which told Alice that the seat is hers. Then Bob read at n3, and n3 asked n1.\n"+
		"n1 answered although no quorum had confirmed it, and Bob saw a free seat. Answer only if the leader's own read succeeds.")
}

func TestAReadTakesOneQuestionAndNoPause(t *testing.T) {
	c := newCluster(t, "3")
	for i, which := range []string{"first", "second"} {
		r := c.read(3, reads.Linearizable)
		c.run(30*time.Millisecond, none)
		if r.replies == 0 {
			t.Fatalf("Every message arrives at once, and n3's %s read has no answer after 30 ms.\nTick sends no new question while r.asked is set.", which)
		}
		if c.questions > i+1 {
			t.Fatal("n3 asked twice for one read. An answer is also good for a read that came at the very time of the question.")
		}
	}
}

func TestReadsThatWaitTogetherShareOneQuestion(t *testing.T) {
	c := newCluster(t, "3")
	c.read(3, reads.Linearizable) // the other two reads arrive while its ReadIndex is in flight
	c.read(3, reads.Linearizable)
	last := c.read(3, reads.Linearizable)

	c.run(time.Second, none)
	if last.replies != 1 {
		t.Fatalf("Three reads arrived at n3, and the last got %d replies.", last.replies)
	}
	if c.questions > 2 {
		t.Fatal("Two reads waited at n3 when it asked, and each needed a question of its own. An answer releases all the reads that came before the question.")
	}
}

func TestReadsAtOtherLevelsAreLeftAlone(t *testing.T) {
	for _, level := range replication.Levels {
		c := newCluster(t, "3")
		r := c.read(3, level)
		c.run(100*time.Millisecond, none)
		if r.replies != 1 {
			t.Fatalf("A read at the level %s got %d replies. Step 05 answers it, so Handle must queue only linearizable reads.", level, r.replies)
		}
	}
}

// This test is optional in the exercise. The type sendTimes explains how such a reply comes about.
func TestAnAnswerForAnEarlierProcessIsIgnored(t *testing.T) {
	c := newCluster(t, "3")
	old := reads.ReadIndexReply{Sent: c.Now + time.Hour, At: c.Members[0].Log.Last()}
	c.do("write n1 put seat Alice")
	c.run(10*time.Millisecond, entriesForN3)

	r := c.read(3, reads.Linearizable)
	c.Arrive(node.Message{From: 1, To: 3, Body: old})
	c.mustBeFresh(r, "n3 asked the leader, and restarted with its clock set back. The old answer then seemed newer than Bob's read, and he saw a free seat.\n"+
		"Ignore an answer unless r.inFlight.answeredBy says that this process has asked for it.")
}
