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

// bank has coordinators move money from ann, at a, to zoe, at b, while each group loses its leader. Another
// transaction is in doubt all the while, so that something is at stake whenever the power fails.
func bank(m *model) {
	s := m.Script
	a, b := m.startAccounts(3)
	m.sendPart(b, prepare, "T0", writing("zed", "110"))
	m.sendPart(a, commit, "T0", writing("amy", "90"))
	s.Note("coordinator", "of T0 dies")

	var paid atomic.Int64
	stop := startPaying(s, a, b, &paid)
	defer stop()
	awaitPayments(s, &paid)
	s.Suspect("Payments went through until a leader lost power. Its successor must know every prepare and every outcome, and keep each lock for as long as it takes.", func() {
		for _, g := range m.groups {
			leader := s.FindLeader(g)
			s.Kill(g, leader)
			awaitPayments(s, &paid)
			s.Revive(g, leader) // any sooner, and it could be its own successor
		}
		stop()
		s.Focus("zed")
		m.get(b, "zed")
		m.sendPart(a, abort, "T0", nil)
		m.sendPart(b, commit, "T0", nil)
		s.Focus("")
	})

	s.Note("coordinator", "%d payments of 1 were committed in all, from 100 each", paid.Load())
	m.learnVersion(a, "ann", fmt.Sprint(100-paid.Load()))
	m.learnVersion(b, "zoe", fmt.Sprint(100+paid.Load()))
}

// startPaying starts coordinators that count their payments in paid. stop returns once each has settled its last.
func startPaying(s *testbed.Script, a, b *testbed.Group, paid *atomic.Int64) (stop func()) {
	const coordinators = 3
	return s.StartClients(coordinators, func(i int) func() {
		c, attempts := coordinator{s, a, b, rand.New(rand.NewPCG(s.Rand.Uint64(), 0))}, 0
		return func() {
			attempts++
			if c.pay(fmt.Sprintf("T%d.%d", i+1, attempts)) {
				paid.Add(1)
			}
			s.Sleep(time.Duration(c.rng.Int64N(int64(30 * time.Millisecond))))
		}
	})
}

// awaitPayments waits for a few more payments.
func awaitPayments(s *testbed.Script, paid *atomic.Int64) {
	const few = 5
	goal, limit := paid.Load()+few, 2*s.Limit()
	if !s.Within(limit, func() bool { return paid.Load() >= goal }) {
		s.FailLate(limit, "Fewer than %d payments went through in %v, although every transaction on ann and zoe was settled.", few, limit.Round(time.Second))
	}
}

type coordinator struct {
	*testbed.Script
	a, b *testbed.Group
	rng  *rand.Rand
}

// paymentPart is part, for a line that a narrative about another key leaves out.
func paymentPart(do, id string, txn *testbed.Txn) testbed.Request {
	return part(do, id, txn).About("ann")
}

// pay tries to move 1 from ann to zoe, and reports whether it has.
func (c coordinator) pay(id string) bool {
	debit, canDebit := c.adding(c.a, "ann", -1)
	credit, canCredit := c.adding(c.b, "zoe", 1)
	if !canDebit || !canCredit {
		return false
	}
	vote := paymentPart(prepare, id, credit)
	if answer := c.Expect(c.b, vote, done, stale, locked, otherFirst); !answer.OK() {
		c.Omit(answer.Line)
		return false
	}

	decide := paymentPart(commit, id, debit)
	var committed bool
	if c.rng.IntN(3) > 0 {
		committed = c.Expect(c.a, decide, done, stale, locked, otherFirst).OK()
	} else { // the commit is slow, and races with somebody who takes its coordinator for dead
		var slow sync.WaitGroup
		var late testbed.Answer
		slow.Go(func() { late = c.Expect(c.a, decide, done, stale, locked, otherFirst) })
		committed = !c.Expect(c.a, paymentPart(abort, id, nil), done, otherFirst).OK()
		slow.Wait()
		if late.OK() != committed {
			c.Fail("a gave two outcomes for %s. Exactly one of its commit and its abort must succeed.", id)
		}
	}

	outcome := abort
	if committed {
		outcome = commit
	}
	c.Expect(c.b, paymentPart(outcome, id, nil), done)
	if c.rng.IntN(3) == 0 {
		c.Expect(c.b, vote, done, otherFirst)
	}
	return committed
}

// adding reads an account, and returns a transaction that adds amount to it. It reports false if the account is locked.
func (c coordinator) adding(g *testbed.Group, key string, amount int) (*testbed.Txn, bool) {
	read := c.Expect(g, testbed.Get(key), http.StatusOK, locked)
	c.Omit(read.Line)
	balance, _ := strconv.Atoi(read.Body) // the totals show a value that is not a number
	return &testbed.Txn{If: map[string]int{key: read.Version}, Put: map[string]string{key: fmt.Sprint(balance + amount)}}, read.OK()
}
