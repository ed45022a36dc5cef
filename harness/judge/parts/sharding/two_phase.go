package sharding

import (
	"fmt"
	"net/http"

	"zeyrho/harness/judge/parts/testbed"
)

// This file holds the challenge of two-phase commit. The judge is the coordinator. Shard z is at b, and the
// others are at a, whose commit decides a transaction.

// TwoPhaseTests returns the tests of two-phase commit in docs/challenges.md.
func TwoPhaseTests() []testbed.Test {
	return []testbed.Test{
		modelled(locks, testbed.Test{Name: "locks", Enumerates: true,
			Asks: "A group has prepared: does it keep the keys locked until it learns the outcome?"}),
		modelled(inDoubt, testbed.Test{Name: "in-doubt", PowerFails: true,
			Asks: "The coordinator dies, and the groups restart: can somebody else still finish its transaction?"}),
		modelled(firstWins, testbed.Test{Name: "first-wins",
			Asks: "A slow coordinator commits, and somebody else aborts: does only the first count?"}),
		modelled(lateCopies, testbed.Test{Name: "late-copies",
			Asks: "Requests arrive again after their transaction has ended: do they change nothing?"}),
		modelled(badParts, testbed.Test{Name: "bad-parts",
			Asks: "A coordinator sends a malformed request: is it refused, and nothing locked?"}),
		modelled(bank, testbed.Test{Name: "bank", PowerFails: true,
			Asks: "Coordinators pay and die, and leaders lose power: is every payment made at both groups, or at neither?"}),
	}
}

// startAccounts starts two groups, with the account ann at a, and zoe and zed at b.
func (m *model) startAccounts(nodes int) (a, b *testbed.Group) {
	a, b = m.start(nodes, nodes)
	for _, key := range []string{"ann", "zoe", "zed"} {
		m.send(a, putOf(key, "100"))
	}
	m.move("z", b)
	m.NewNarrative()
	return a, b
}

func locks(m *model) {
	a, b := m.startAccounts(1)
	m.put("zak")
	read, written := m.shardOf("z").items["zed"].Version, m.shardOf("z").items["zoe"].Version
	m.sendPart(b, prepare, "T1", &testbed.Txn{If: map[string]int{"zed": read}, Put: map[string]string{"zoe": "110", "zia": "1"}, Delete: []string{"zak"}})
	m.sendPart(a, commit, "T1", writing("ann", "90"))
	m.get(b, "zz")
	m.put("zz")
	m.move("y", b) // other shards are free to go
	m.move("y", a)
	m.sendPart(b, commit, "T1", nil)
	m.check("zak", "zed")

	m.NewNarrative()
	m.sendPart(b, prepare, "T4", &testbed.Txn{If: map[string]int{"zoe": written}, Put: map[string]string{"zed": "1"}})
	m.sendPart(a, prepare, "T5", writing("zoe", "1"))
	m.sendPart(a, commit, "T6", &testbed.Txn{If: map[string]int{"ann": 0}, Put: map[string]string{"ann": "1"}})

	m.tryEveryLock()

	m.NewNarrative()
	m.sendPart(b, prepare, "T7", writing("zed", "1"))
	m.sendPart(b, prepare, "T8", writing("zoe", "1"))
	m.sendPart(b, abort, "T7", nil)
	m.check("zed", "ann", "zoe")
	m.checkLocks(m.prepareIn(m.shardOf("ann")))
	m.readBack()
}

func inDoubt(m *model) {
	const conversations, length = 3, 150
	a, b := m.startAccounts(1)
	m.sendPart(b, prepare, "T1", writing("zoe", "110"))
	m.sendPart(a, commit, "T1", writing("ann", "90"))
	m.sendPart(b, prepare, "T2", writing("zed", "110"))
	m.sendPart(a, abort, "T3", nil)
	m.Note("coordinator", "dies")
	m.snapshot(a)
	m.snapshot(b)
	m.Restart(a, b)

	m.Suspect("Prepared transactions and outcomes must survive a restart. They belong in the log and in the snapshot.", func() {
		m.get(b, "zoe")
		m.sendPart(a, abort, "T1", nil)
	})
	m.sendPart(b, commit, "T1", nil)
	m.sendPart(a, abort, "T2", nil)
	m.sendPart(b, abort, "T2", nil)
	m.sendPart(a, commit, "T3", writing("ann", "0"))
	m.check("zed", "ann")

	m.outwait(func() {
		for range conversations {
			m.converse(m.drawActions(length))
		}
	})
}

func firstWins(m *model) {
	const hint = "An abort may overtake the other requests of its transaction. Record the outcome even if the ID is new to the group."
	a, b := m.startAccounts(anySize)
	m.sendPart(a, abort, "T1", nil)
	m.Suspect(hint, func() { m.sendPart(a, commit, "T1", writing("ann", "90")) })
	m.sendPart(a, abort, "T1", nil)
	m.get(a, "ann")
	m.sendPart(a, commit, "T2", writing("ann", "80"))
	m.sendPart(a, abort, "T2", nil)
	m.get(a, "ann")
	m.sendPart(b, abort, "T3", nil)
	m.Suspect(hint, func() { m.sendPart(b, prepare, "T3", writing("zoe", "110")) })
	m.get(b, "zoe")
}

func lateCopies(m *model) {
	a, b := m.startAccounts(anySize)
	credit := writing("zoe", "110")
	m.sendPart(b, prepare, "T1", credit)
	m.sendPart(b, prepare, "T1", credit)
	m.sendPart(b, commit, "T1", nil)
	m.send(b, putOf("zoe", "120"))
	m.Suspect("The transaction has ended, so nobody would release a new lock. Look for an outcome before you prepare.", func() {
		m.sendPart(b, prepare, "T1", credit)
		m.get(b, "zoe")
	})
	m.sendPart(b, commit, "T1", nil)
	m.get(b, "zoe")

	m.NewNarrative()
	m.sendPart(a, commit, "T2", writing("ann", "90"))
	m.send(a, putOf("ann", "80"))
	m.sendPart(a, commit, "T2", writing("ann", "90"))
	m.get(a, "ann")

	m.NewNarrative()
	m.sendPart(a, prepare, "T3", writing("ann", "1"))
	m.sendPart(a, commit, "T4", writing("ann", "70"))
	m.sendPart(a, prepare, "T5", writing("ann", "60"))
	m.sendPart(a, abort, "T3", nil)
	m.Suspect("The coordinator has acted on the refusal, so a no must stay a no. Record it as an abort.", func() {
		m.repeatParts(m.transaction(a, "T4"))
		m.repeatParts(m.transaction(a, "T5"))
	})
	m.get(a, "ann")
}

func badParts(m *model) {
	a, _ := m.startAccounts(1)
	const txn = `"Txn":{"put":{"ann":"1"}}`
	m.ExpectRefusals(a, "coordinator", "Part",
		fmt.Sprintf(`{"Do":"promise","ID":"T1",%s}`, txn), fmt.Sprintf(`{"Do":"prepare",%s}`, txn), fmt.Sprintf(`{"Do":"prepare","ID":1,%s}`, txn),
		`{"Do":"prepare","ID":"T2","Txn":{"put":{"ann":1}}}`, `{"Do":"prepare","ID":"T3","Txn":"ann"}`, `{"Do":"prepare","ID":"T4"}`, `{"Do":"commit","ID":"T5"}`,
	)
	m.Suspect("A misspelt condition must not be skipped. Read Txn as strictly as the body of POST /txn.", func() {
		m.Expect(a, testbed.RawCall("coordinator", "Part", `{"Do":"prepare","ID":"T6","Txn":{"iff":{"ann":0},"put":{"ann":"1"}}}`), http.StatusBadRequest)
	})
	m.get(a, "ann")
	m.Suspect("A malformed request must leave no trace, not even an outcome.", func() {
		for _, id := range []string{"T1", "T2", "T3", "T4", "T5", "T6"} {
			m.sendPart(a, commit, id, writing("ann", m.newValue()))
		}
	})
}
