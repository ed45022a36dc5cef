package sharding

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/parts/testbed"
)

// counter is a key that several clients increment with compare-and-set, each in a session.
type counter struct {
	key          string
	acknowledged atomic.Int64 // the highest value that a client was told it has written
	increments   atomic.Int64 // how many were acknowledged
}

// movingStorm moves two shards between two groups of three, while clients count. Now and then a step is sent
// again, or the power fails at a leader in the middle of a step.
func movingStorm(m *model) {
	const rounds, roundsPerFailure, leastIncrements = 24, 8, 20
	m.start(3, 3)
	s := m.Script
	counters := []*counter{{key: "tom"}, {key: "uma"}}
	stop := s.StartClients(2*len(counters), func(i int) func() {
		c := countingClient{s, m.groups, m.openSession(m.groups[i%2]), rand.New(rand.NewPCG(s.Rand.Uint64(), 0))}
		return func() { c.increment(counters[c.rng.IntN(len(counters))]) }
	})
	defer stop()

	for round := 0; round < rounds && !s.Over(); round++ {
		name := counters[s.Rand.IntN(len(counters))].key[:1]
		m.moveInStorm(name, round%roundsPerFailure == roundsPerFailure/2)
	}
	stop()

	var total int64
	for _, c := range counters {
		a := s.Ask(m.shardOf(c.key).owner, testbed.Get(c.key))
		if value, _ := strconv.ParseInt(a.Body, 10, 64); value != c.increments.Load() {
			s.FailAbout(c.key, "%d increments of %s were acknowledged, but in the end a get answers %s.", c.increments.Load(), c.key, a)
		}
		if a.OK() {
			m.noteWritten(m.shardOf(c.key).owner, *writing(c.key, a.Body), a.Version)
		}
		total += c.increments.Load()
	}
	if total < leastIncrements {
		s.Abandon("clients get at least %d increments through, and not %d", leastIncrements, total)
	}
}

// moveInStorm moves a shard to the other group, and then sends an old step again.
func (m *model) moveInStorm(name string, powerFails bool) {
	sh := m.shardOf(name)
	to := m.groups[1]
	if sh.owner == to {
		to = m.groups[0]
	}
	victim := m.groups[m.Rand.IntN(2)]
	leader, moment := m.FindLeader(victim), time.Duration(m.Rand.Int64N(int64(40*time.Millisecond)))

	var mover sync.WaitGroup
	mover.Go(func() { m.handOver(name, to) })
	if powerFails {
		m.Sleep(moment)
		m.RestartNodes(victim, leader)
	}
	mover.Wait()

	m.Sleep(100 * time.Millisecond)
	number := max(1, len(sh.moves)-m.Rand.IntN(3))
	if do := []string{freeze, install, drop, drop}[m.Rand.IntN(4)]; do == drop {
		m.drop(name, number)
	} else {
		m.repeat(do, name, number)
	}
}

// countingClient knows no shard map. It asks one group after another.
type countingClient struct {
	*testbed.Script
	groups  []*testbed.Group
	session *session
	rng     *rand.Rand
}

func (c countingClient) increment(ctr *counter) {
	least := ctr.acknowledged.Load()
	read := c.askAnywhere(testbed.Get(ctr.key))
	value, _ := strconv.ParseInt(read.Body, 10, 64) // 0 if there is no such key
	if value < least || !read.OK() && read.Status != http.StatusNotFound {
		c.FailAbout(ctr.key, "A get of %s was answered with %s, but the value %d had been acknowledged before it began.", ctr.key, read, least)
	}
	c.Omit(read.Line)

	w := c.session.next(putIf(ctr.key, fmt.Sprint(value+1), read.Version))
	q := w.request
	a := c.askAnywhere(q)
	w.first = &a
	switch {
	case a.OK():
		ctr.noteAcknowledged(value + 1)
	case a.Status != http.StatusPreconditionFailed:
		c.FailAbout(ctr.key, "“%s” was answered with %s. It must succeed, or get 412.", q.Text, a)
	}
	if a.OK() && a.Version <= read.Version {
		c.FailAbout(ctr.key, "%s went from version %d to version %d. A key's versions must only increase.", ctr.key, read.Version, a.Version)
	}

	if c.rng.IntN(4) == 0 { // as if the answer had been lost
		c.Sleep(time.Duration(c.rng.Int64N(int64(200 * time.Millisecond))))
		if again := c.askAnywhere(q); again.Status != a.Status || a.OK() && again.Version != a.Version {
			c.FailAbout(ctr.key, "A retry of “%s” was answered with %s, but the first answer was %s.", q.Text, again, a)
		}
	}
	if !a.OK() {
		c.Omit(a.Line)
	}
}

func (ctr *counter) noteAcknowledged(value int64) {
	ctr.increments.Add(1)
	for seen := ctr.acknowledged.Load(); seen < value && !ctr.acknowledged.CompareAndSwap(seen, value); {
		seen = ctr.acknowledged.Load()
	}
}

// askAnywhere returns the first answer that is not 421.
func (c countingClient) askAnywhere(q testbed.Request) (a testbed.Answer) {
	limit := 2 * c.Limit() // a move may have to wait for an election in each group
	served := c.Within(limit, func() bool {
		_, a = askGroups(c.Script, shuffled(c.rng, c.groups), q)
		return a.Status != wrongGroup
	})
	if !served {
		c.FailLate(limit, "For %v, every group answered “%s” with 421.", limit.Round(time.Second), q.Text)
	}
	return a
}
