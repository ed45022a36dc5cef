package sharding

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"zeyrho/harness/judge/parts/testbed"
)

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
func part(do, id string, txn *testbed.Txn) testbed.Request {
	text := do + " " + id
	if txn != nil {
		text += " " + txn.String()
	}
	return testbed.Call("coordinator", "Part", text, struct {
		Do, ID string
		Txn    *testbed.Txn `json:",omitempty"`
	}{do, id, txn})
}

func writing(key, value string) *testbed.Txn { return &testbed.Txn{Put: map[string]string{key: value}} }

// transaction is what one group knows about a transaction of two-phase commit.
type transaction struct {
	id    string
	group *testbed.Group
	state string // prepare, commit or abort; "" while it is new

	vote     string       // prepare or commit, whichever was sent with txn; "" if neither was
	txn      *testbed.Txn // this group's part
	refusals []int        // the reasons that the group had for a no
}

// lock is a prepared transaction's hold on a key.
type lock struct {
	holder      *transaction
	key         string
	mayBeShared bool // the holder only reads the key, and so does the request that meets the lock
}

func (m *model) transaction(g *testbed.Group, id string) *transaction {
	for _, t := range m.transactions {
		if t.group == g && t.id == id {
			return t
		}
	}
	t := &transaction{id: id, group: g}
	m.transactions = append(m.transactions, t)
	return t
}

// unusedID returns an ID that no group has heard of.
func (m *model) unusedID() string {
	id := fmt.Sprint("X", len(m.taken))
	m.taken[id] = true
	return id
}

func (m *model) prepared() []*transaction {
	return slices.DeleteFunc(slices.Clone(m.transactions), func(t *transaction) bool { return t.state != prepare })
}

// lockedKeys returns the locked keys with a prefix.
func (m *model) lockedKeys(prefix string) (keys []string) {
	for _, t := range m.prepared() {
		keys = append(keys, t.txn.Keys()...)
	}
	return slices.DeleteFunc(keys, func(key string) bool { return !strings.HasPrefix(key, prefix) })
}

// lockAgainst returns a lock at g that a request meets, or nil. It prefers one that cannot be shared.
func (m *model) lockAgainst(g *testbed.Group, touched testbed.Txn) (met *lock) {
	for _, t := range m.prepared() {
		for _, key := range t.txn.Keys() {
			if t.group == g && slices.Contains(touched.Keys(), key) && (met == nil || met.mayBeShared) {
				met = &lock{t, key, !changes(*t.txn, key) && !changes(touched, key)}
			}
		}
	}
	return met
}

func changes(t testbed.Txn, key string) bool {
	_, puts := t.Put[key]
	return puts || slices.Contains(t.Delete, key)
}

// sendPart sends a coordinator's request to g. txn is nil unless the request asks for a vote, or is a copy of one that did.
// It returns what g then knows about the transaction.
func (m *model) sendPart(g *testbed.Group, do, id string, txn *testbed.Txn) *transaction {
	t, q := m.transaction(g, id), part(do, id, txn)
	if txn != nil {
		t.vote, t.txn = do, txn
	}
	if t.txn != nil {
		q = q.About(topicOf(*t.txn))
	}
	switch {
	case t.state == commit || t.state == abort:
		m.Expect(g, q, t.answersAfterItsEnd(do)...)
		return t
	case t.state == "" && do != abort:
		if !m.askForVote(t, q) {
			do = abort
		}
	default:
		m.Expect(g, q, done)
	}
	t.state = do
	if do == commit {
		m.noteCommitted(t)
	}
	return t
}

func (t *transaction) answersAfterItsEnd(do string) []int {
	switch {
	case do == t.state:
		return []int{done}
	case do == prepare && t.state == commit:
		return []int{done, otherFirst}
	}
	return append([]int{otherFirst}, t.refusals...)
}

// askForVote reports whether t's group has voted yes.
func (m *model) askForVote(t *transaction, q testbed.Request) bool {
	isAway, held := m.elsewhere(t.group, t.txn.Keys()...) != nil, m.lockAgainst(t.group, *t.txn)
	var reasons []int
	if isAway {
		reasons = append(reasons, wrongGroup)
	}
	if !m.conditionsHold(*t.txn) || isAway && len(t.txn.If) > 0 { // g cannot know the versions of another group's keys
		reasons = append(reasons, stale)
	}
	mayAgree := len(reasons) == 0 && (held == nil || held.mayBeShared)
	if held != nil {
		reasons = append(reasons, locked)
	}

	want := slices.Clone(reasons)
	if mayAgree {
		want = append(want, done)
	}
	if len(reasons) > 0 && t.group.Nodes > 1 { // after an election, the answer may be that to a copy
		want = append(want, otherFirst)
	}
	a := m.Expect(t.group, q, want...)
	if a.OK() || m.Over() && mayAgree { // after a failure, the rest of the plot must still make sense to the model
		return true
	}
	t.refusals = reasons
	return false
}

// noteCommitted reads the keys that t has put, because the answer to a commit does not give their version.
func (m *model) noteCommitted(t *transaction) {
	for _, key := range t.txn.Delete {
		delete(m.shardOf(key).items, key)
	}
	for _, key := range (testbed.Txn{Put: t.txn.Put}).Keys() {
		m.learnVersion(t.group, key, t.txn.Put[key])
	}
}

// learnVersion reads a key that has been given a value, at a version that the model was not told.
func (m *model) learnVersion(g *testbed.Group, key, value string) {
	a := m.Ask(g, testbed.Get(key))
	if !a.OK() || a.Body != value {
		m.Fail("%s answered “get %s” with %s. The value must be %s.", g.Name, key, a, testbed.Shown(value))
	}
	m.noteWritten(g, *writing(key, value), a.Version)
	m.Omit(a.Line)
}

// repeatParts sends t's vote again and, if t has ended, an abort. Neither may change anything.
func (m *model) repeatParts(t *transaction) {
	if t.txn == nil {
		m.sendPart(t.group, prepare, t.id, writing(m.fillerKey(t.group), "x"))
	} else {
		m.sendPart(t.group, t.vote, t.id, t.txn)
	}
	if t.state != prepare {
		m.sendPart(t.group, abort, t.id, nil)
	}
}

// checkLocks has readers, a writer, another transaction and a mover try each key of a prepared transaction.
func (m *model) checkLocks(t *transaction) {
	if m.Over() {
		return
	}
	for _, key := range t.txn.Keys() {
		m.get(t.group, key)
		m.list(t.group, key)
		m.send(t.group, putOf(key, "1"))
		m.sendVote(t.group, prepare, *writing(key, "1"))
		m.freeze(firstCharacter(key))
	}
}
