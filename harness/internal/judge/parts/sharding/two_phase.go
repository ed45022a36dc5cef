package sharding

import (
	"fmt"
	"net/http"

	"zeyrho/harness/internal/judge/parts/script"
)

// This file holds the challenge of two-phase commit. The judge is the coordinator. Shard z is at b, and the
// others are at a, whose commit decides a transaction.

// TwoPhaseTests returns the tests of docs/challenges/two-phase-commit.md.
func TwoPhaseTests() []script.Test {
	return []script.Test{
		{Name: "locks", Run: locks,
			Asks: "A group has prepared: does it keep everybody away from the keys, until it hears the outcome?"},
		{Name: "in-doubt", Run: inDoubt, PowerFails: true,
			Asks: "The coordinator dies, and the groups restart: can somebody else still finish its transaction?"},
		{Name: "first-wins", Run: firstWins,
			Asks: "A slow coordinator commits, and somebody else aborts: does only the first count?"},
		{Name: "late-copies", Run: lateCopies,
			Asks: "Requests arrive again after their transaction has ended: do they change nothing?"},
		{Name: "lock-and-move", Run: lockAndMove,
			Asks: "A shard is to move while one of its keys is locked: does the transaction survive?"},
		{Name: "bad-parts", Run: badParts,
			Asks: "A coordinator sends nonsense: is it refused, and nothing locked?"},
		{Name: "bank", Run: bank, PowerFails: true,
			Asks: "Coordinators pay and die, and leaders lose power: is every payment made at both groups, or at neither?"},
	}
}

// What a coordinator can ask of a group.
const (
	prepare = "prepare"
	commit  = "commit"
	abort   = "abort"
)

// The answers to it.
const (
	done       = http.StatusOK
	otherFirst = http.StatusConflict
	stale      = http.StatusPreconditionFailed
	locked     = http.StatusLocked
)

// part returns a POST /rpc/Part. txn may be nil.
func part(do, id string, txn *script.Txn) script.Request {
	text := do + " " + id
	if txn != nil {
		text += " " + txn.String()
	}
	return script.Call("coordinator", "Part", text, struct {
		Do, ID string
		Txn    *script.Txn `json:",omitempty"`
	}{do, id, txn})
}

func writing(key, value string) *script.Txn { return &script.Txn{Put: map[string]string{key: value}} }

// startAccounts starts two groups, with the account ann at a, and zoe and zed at b.
func startAccounts(s *script.Script, nodes int) (m *model, a, b *script.Group) {
	m = startGroups(s, nodes, nodes)
	for _, key := range []string{"ann", "zoe", "zed"} {
		m.send(m.groups[0], putOf(key, "100"))
	}
	m.move("z", m.groups[1])
	m.NewStory()
	return m, m.groups[0], m.groups[1]
}

// expectValue reads a key that must not be locked; "" means absent. It returns the key's version.
func expectValue(s *script.Script, g *script.Group, key, want string) int {
	a := s.Ask(g, script.Get(key))
	switch {
	case want == "" && a.Status != http.StatusNotFound:
		s.Fail("%s answered “get %s” with %s, but there is no such key, and no transaction holds it.", g.Name, key, a)
	case want != "" && (!a.OK() || a.Body != want):
		s.Fail("%s answered “get %s” with %s. The value must be %s.", g.Name, key, a, script.Shown(want))
	}
	s.Omit(a.Line)
	return a.Version
}

// expectLocked sends requests that must all meet a lock.
func expectLocked(s *script.Script, g *script.Group, hint string, requests ...script.Request) {
	s.Suspect(hint, func() {
		for _, q := range requests {
			s.Omit(s.Expect(g, q, locked).Line)
		}
	})
}

func locks(s *script.Script) {
	m, a, b := startAccounts(s, 1)
	m.put("zak")
	read, written := expectValue(s, b, "zed", "100"), expectValue(s, b, "zoe", "100")
	s.Expect(b, part(prepare, "T1", &script.Txn{If: map[string]int{"zed": read}, Put: map[string]string{"zoe": "110", "zia": "1"}, Delete: []string{"zak"}}), done)
	s.Expect(a, part(commit, "T1", writing("ann", "90")), done)
	expectValue(s, a, "ann", "90")
	expectLocked(s, b, "A prepare locks every key that it puts or deletes, even one that does not exist yet.",
		script.Put("zoe", "1"), script.Delete("zoe"), script.Put("zia", "2"), script.Put("zak", "1"),
		script.Transact(*writing("zoe", "1")), part(prepare, "T2", writing("zoe", "1")))
	expectLocked(s, b, "The transaction has been committed at a, so b's old values are stale. A lock must keep readers away too.",
		script.Get("zoe"), script.Get("zak"), script.Transact(script.Txn{If: map[string]int{"zoe": written}}))
	expectLocked(s, b, "A list reads every key with its prefix, even one that a prepared transaction is about to create.", script.List("zi"))
	expectLocked(s, b, "A condition must still hold at the commit, so a prepare also locks the keys that it only reads.",
		script.Put("zed", "1"), part(prepare, "T3", writing("zed", "1")))
	expectValue(s, b, "zz", "")
	s.Expect(b, script.Put("zz", "1"), done)

	s.Expect(b, part(commit, "T1", nil), done)
	if version := expectValue(s, b, "zoe", "110"); version <= written {
		s.Fail("The commit has changed zoe, and its version went from %d to %d. It must grow.", written, version)
	}
	expectValue(s, b, "zia", "1")
	expectValue(s, b, "zak", "")
	expectValue(s, b, "zed", "100")

	s.NewStory()
	s.Expect(b, part(prepare, "T4", &script.Txn{If: map[string]int{"zoe": written}, Put: map[string]string{"zed": "1"}}), stale)
	s.Expect(a, part(prepare, "T5", writing("zoe", "1")), wrongGroup)
	s.Expect(a, part(commit, "T6", &script.Txn{If: map[string]int{"ann": 0}, Put: map[string]string{"ann": "1"}}), stale)
	s.Expect(b, part(prepare, "T7", writing("zed", "1")), done)
	s.Expect(b, part(prepare, "T8", writing("zoe", "1")), done)
	s.Expect(b, part(abort, "T7", nil), done)
	expectValue(s, b, "zed", "100")
	expectValue(s, a, "ann", "90")
	s.Expect(b, script.Get("zoe"), locked)
}

func inDoubt(s *script.Script) {
	m, a, b := startAccounts(s, 1)
	s.Expect(b, part(prepare, "T1", writing("zoe", "110")), done)
	s.Expect(a, part(commit, "T1", writing("ann", "90")), done)
	s.Expect(b, part(prepare, "T2", writing("zed", "110")), done)
	s.Expect(a, part(abort, "T3", nil), done)
	s.Note("coordinator", "dies")
	m.snapshot(a)
	m.snapshot(b)
	s.Restart(a, b)

	const hint = "Prepared transactions and outcomes must survive a restart. They belong in the log and in the snapshot."
	expectLocked(s, b, hint, script.Get("zoe"))
	s.Suspect(hint, func() { s.Expect(a, part(abort, "T1", nil), otherFirst) })
	s.Expect(b, part(commit, "T1", nil), done)
	expectValue(s, b, "zoe", "110")
	s.Expect(a, part(abort, "T2", nil), done)
	s.Expect(b, part(abort, "T2", nil), done)
	expectValue(s, b, "zed", "100")
	s.Expect(a, part(commit, "T3", writing("ann", "0")), otherFirst)
	expectValue(s, a, "ann", "90")
}

func firstWins(s *script.Script) {
	const hint = "An abort may overtake the other requests of its transaction. Record the outcome even if the ID is new to the group."
	_, a, b := startAccounts(s, 1)
	s.Expect(a, part(abort, "T1", nil), done)
	s.Suspect(hint, func() { s.Expect(a, part(commit, "T1", writing("ann", "90")), otherFirst) })
	s.Expect(a, part(abort, "T1", nil), done)
	expectValue(s, a, "ann", "100")
	s.Expect(a, part(commit, "T2", writing("ann", "80")), done)
	s.Expect(a, part(abort, "T2", nil), otherFirst)
	expectValue(s, a, "ann", "80")
	s.Expect(b, part(abort, "T3", nil), done)
	s.Suspect(hint, func() { s.Expect(b, part(prepare, "T3", writing("zoe", "110")), otherFirst) })
	expectValue(s, b, "zoe", "100")
}

func lateCopies(s *script.Script) {
	m, a, b := startAccounts(s, 1)
	pay := part(prepare, "T1", writing("zoe", "110"))
	s.Expect(b, pay, done)
	s.Expect(b, pay, done)
	s.Expect(b, part(commit, "T1", nil), done)
	s.Expect(b, script.Put("zoe", "120"), done)
	s.Suspect("The transaction has ended, so nobody would release a new lock. Look for an outcome before you prepare.", func() {
		s.Expect(b, pay, done, otherFirst)
		expectValue(s, b, "zoe", "120")
	})
	s.Expect(b, part(commit, "T1", nil), done)
	expectValue(s, b, "zoe", "120")

	s.NewStory()
	decide := part(commit, "T2", writing("ann", "90"))
	s.Expect(a, decide, done)
	s.Expect(a, script.Put("ann", "80"), done)
	s.Expect(a, decide, done)
	expectValue(s, a, "ann", "80")

	s.NewStory()
	refused, votedNo := part(commit, "T4", writing("ann", "70")), part(prepare, "T5", writing("ann", "60"))
	s.Expect(a, part(prepare, "T3", writing("ann", "1")), done)
	s.Expect(a, refused, locked)
	s.Expect(a, votedNo, locked)
	s.Expect(a, part(abort, "T3", nil), done)
	s.Suspect("The coordinator has acted on the refusal, so a no must stay a no. Record it as an abort.", func() {
		s.Expect(a, refused, otherFirst, locked)
		s.Expect(a, votedNo, otherFirst, locked)
		s.Expect(a, part(abort, "T4", nil), done)
	})
	expectValue(s, a, "ann", "80")

	s.NewStory()
	retried := m.openSession(b).next(putOf("zoe", "5")).request
	s.Expect(b, part(prepare, "T6", writing("zoe", "1")), done)
	s.Expect(b, retried, locked)
	s.Expect(b, part(abort, "T6", nil), done)
	s.Suspect("Like a 421, a 423 means that the write did not happen. It must not be kept in the session.", func() { s.Expect(b, retried, done) })
	expectValue(s, b, "zoe", "5")
}

func lockAndMove(s *script.Script) {
	m, a, b := startAccounts(s, 1)
	s.Expect(b, part(prepare, "T1", writing("zoe", "110")), done)
	expectLocked(s, b, "The commit will come to this group, so the shard must stay until it has.", step{freeze, "z", 2}.request(nil))
	expectValue(s, b, "zed", "100")
	m.move("y", b) // other shards are free to go
	m.move("y", a)
	s.Expect(b, part(commit, "T1", nil), done)
	s.Expect(b, part(prepare, "T2", &script.Txn{If: map[string]int{"zia": 0}}), done)
	expectLocked(s, b, "A key that was only read is locked too. At another group, anybody could write it.", step{freeze, "z", 2}.request(nil))
	s.Expect(b, part(abort, "T2", nil), done)
	m.freeze("z")
	s.Expect(b, part(prepare, "T3", writing("zoe", "1")), wrongGroup)
	m.install("z", a)
	expectValue(s, a, "zoe", "110")
	s.Expect(b, part(commit, "T1", nil), done)
}

func badParts(s *script.Script) {
	_, a, _ := startAccounts(s, 1)
	const txn = `"Txn":{"put":{"ann":"1"}}`
	s.ExpectRefusals(a, "coordinator", "Part",
		fmt.Sprintf(`{"Do":"promise","ID":"T1",%s}`, txn), fmt.Sprintf(`{"Do":"prepare",%s}`, txn), fmt.Sprintf(`{"Do":"prepare","ID":1,%s}`, txn),
		`{"Do":"prepare","ID":"T2","Txn":{"put":{"ann":1}}}`, `{"Do":"prepare","ID":"T3","Txn":"ann"}`, `{"Do":"prepare","ID":"T4"}`, `{"Do":"commit","ID":"T5"}`,
	)
	s.Suspect("A misspelt condition must not be skipped. Read Txn as strictly as the body of POST /txn.", func() {
		s.Expect(a, script.RawCall("coordinator", "Part", `{"Do":"prepare","ID":"T6","Txn":{"iff":{"ann":0},"put":{"ann":"1"}}}`), http.StatusBadRequest)
	})
	s.Restart(a)
	expectValue(s, a, "ann", "100")
}
