package sharding

import (
	"net/http"
	"sync"
	"time"

	"zeyrho/harness/judge/parts/testbed"
)

// This file holds the test of task 6.

func retryFollows(m *model) {
	a, b, ungrouped := m.startBesideUngrouped(3)
	atA, atB := m.openSession(a), m.openSession(b) // while the groups are alike, and so might choose the same name
	const staysBehind = "The destination must know which writes the source has answered. The sessions, with their last answers, must travel with the shard."
	w := atA.next(putIf("tom", m.newValue(), 0))
	m.send(a, w)
	m.move("t", b)
	m.send(a, w)
	m.Suspect(staysBehind, func() { m.send(b, w) })
	m.Restart(b)
	m.Suspect("The sessions in a parcel are part of the state. Take them in when the install is applied, on every node and in every replay.", func() { m.send(b, w) })
	m.check("tom")

	m.NewNarrative()
	client := m.openSession(a)
	m.send(b, client.next(putOf("tim", m.newValue())))
	client = m.openSession(b)
	m.send(a, client.next(putOf("uma", m.newValue())))
	later := client.next(putOf("tim", m.newValue()))
	m.send(b, later)
	m.move("u", b)
	m.Suspect("The parcel brought an older write of a session that this group knows. Keep whichever has the higher number.", func() {
		m.send(b, later)
		m.send(b, client.writes[0])
	})
	m.check("tim", "uma")

	m.NewNarrative()
	client = m.openSession(a)
	m.send(b, client.next(putOf("tim", m.newValue())))
	later = client.next(txnOf(testbed.Txn{If: map[string]int{"vic": 0}, Put: map[string]string{"vic": m.newValue()}}))
	m.send(a, later)
	m.move("v", b)
	m.Suspect("The parcel brought a later write of a session that this group knows. Keep whichever has the higher number.", func() { m.send(b, later) })

	m.retryAfterRefusals(a, b)
	m.retryJustBeforeInstall(a, b)
	m.writeWithoutName(a)
	m.becomeGroupA(ungrouped, atB)
}

// writeWithoutName plays two clients that have both failed to open a session. A group may refuse their writes or
// carry them out. They are not recorded, because the checkers would take them for one client's.
func (m *model) writeWithoutName(g *testbed.Group) {
	const hint = "The group has opened a session with an empty name, and took the second client's write for a retry of the first's. " +
		"All clients without a name would share this session, so don't open it. Answer 410 for it. See task 6."
	m.NewNarrative()
	m.Unrecorded(func() {
		for _, key := range []string{"abe", "ada"} {
			if m.Ask(g, testbed.Put(key, "100").Numbered("", "", 1)).OK() {
				m.Suspect(hint, func() { m.Expect(g, testbed.Get(key), http.StatusOK) })
				m.Expect(g, testbed.Delete(key).Harmless(), http.StatusOK, http.StatusNotFound)
			}
		}
	})
}

// becomeGroupA restarts a store without GROUP as group a. Its log must mean what it meant before.
func (m *model) becomeGroupA(store *testbed.Group, unknown *session) {
	m.NewNarrative()
	m.Expect(store, testbed.Put("ann", "100"), http.StatusOK)
	m.Expect(store, testbed.Put("amy", "110").Numbered(unknown.name, unknown.alias, 1), http.StatusGone)
	m.Note(store.Name, "gets GROUP=a for its next start")
	store.SetEnv("GROUP=a")
	m.Restart(store)
	m.Expect(store, testbed.Delete("ann"), http.StatusOK) // it has been kept, and the real group a must not be asked for it
	m.Suspect("The replay may have carried out a write that got 410. What an entry does must never change, so open an unknown session outside Apply, with an entry of its own.", func() {
		m.Expect(store, testbed.Get("amy"), http.StatusNotFound)
	})
}

// retryAfterRefusals retries writes that got 421, which is not final, and 412, which is.
func (m *model) retryAfterRefusals(a, b *testbed.Group) {
	const notFinal = "A 421 means that the write did not happen, and its client will ask again. It must not be kept in the session."
	m.NewNarrative()
	early := m.openSession(b).next(putOf("wes", m.newValue()))
	m.send(b, early)
	m.move("w", b)
	m.Suspect(notFinal, func() { m.send(b, early) })

	m.NewNarrative()
	frozenOut := m.openSession(a).next(putOf("xia", m.newValue()))
	m.freeze("x")
	m.send(a, frozenOut)
	m.repeat(freeze, "x", 1)
	m.install("x", b)
	m.Suspect(notFinal, func() { m.send(b, frozenOut) })

	m.NewNarrative()
	m.put("zoe")
	refused := m.openSession(a).next(putIf("zoe", m.newValue(), 0))
	m.send(a, refused)
	m.send(a, deleteOf("zoe"))
	m.move("z", b)
	m.Suspect("A 412 is an answer like any other. It must travel with the shard, even if the shard has no keys.", func() { m.send(b, refused) })
	m.check("wes", "xia", "zoe")
}

// retryJustBeforeInstall sends a retry to a group of three that does not know its session, and the install that
// brings that session while the retry waits for a quorum. On a busy machine, that may take several tries.
func (m *model) retryJustBeforeInstall(from, to *testbed.Group) {
	const tries = 5
	for range tries {
		m.NewNarrative()
		w := m.openSession(from).next(putOf("yan", m.newValue()))
		m.send(from, w)
		m.freeze("y")
		wasInTime := m.installDuringRetry("y", to, w)
		m.Suspect("The parcel brought the session while the retry was in flight. Opening a session must leave a known one alone.", func() { m.send(to, w) })
		if wasInTime || m.Over() {
			return
		}
		m.move("y", from)
	}
	m.RecordUntested("the leader's files did not show that an install got into its log while a retry waited for a quorum")
}

// installDuringRetry reports whether the leader's files grew for the retry, and again for the install, before any
// follower's reply could commit the retry.
func (m *model) installDuringRetry(shard string, g *testbed.Group, retry *write) (wasInTime bool) {
	s, leader := m.Script, m.FindLeader(g)
	g.DelayReplies(commitDelay)
	defer g.DelayReplies(0)
	earliestCommit := time.Now().Add(commitDelay)
	growsInTime := func(from int64) bool {
		return s.Within(time.Until(earliestCommit), func() bool { return g.DiskUse(leader) > from }) && time.Now().Before(earliestCommit)
	}

	var all sync.WaitGroup
	withoutRetry := g.DiskUse(leader)
	all.Go(func() { s.AskNode(g, leader, retry.request, s.Limit()) })
	if growsInTime(withoutRetry) {
		withRetry := g.DiskUse(leader)
		all.Go(func() { wasInTime = growsInTime(withRetry) })
	}
	m.install(shard, g)
	all.Wait()
	return wasInTime
}
