package sharding

import (
	"fmt"
	"slices"

	"zeyrho/harness/judge/pairwise"
	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/requests"
)

// This file lets every kind of rival meet every kind of lock. No case needs a wait, so it runs the whole product.

// lockCase is a locked key, and a rival that wants it.
type lockCase struct {
	role    lockRole
	outcome string // commit or abort
	rival   lockRival
}

// lockRole is what the prepared transaction does with the key.
type lockRole struct {
	form      requests.Form
	keyExists bool
}

// lockRival is a client's request, another transaction's vote, or a freeze.
type lockRival struct {
	do   string // prepare, commit or freeze; "" for a client
	form requests.Form
}

// everyLockRole returns the roles whose condition holds.
func everyLockRole() (roles []lockRole) {
	for _, form := range requests.Writes(requests.Features{Txns: true}) {
		if form.InTxn && form.Condition != requests.IfAbsent {
			roles = append(roles, lockRole{form, true})
		}
		if form.InTxn && form.Condition != requests.IfVersion {
			roles = append(roles, lockRole{form, false})
		}
	}
	return roles
}

func everyLockRival() (rivals []lockRival) {
	for _, form := range requests.All(requests.Features{Sessions: true, Txns: true}) {
		rivals = append(rivals, lockRival{form: form})
		if form.InTxn && !form.InSession {
			rivals = append(rivals, lockRival{prepare, form}, lockRival{commit, form})
		}
	}
	return append(rivals, lockRival{do: freeze})
}

func (r lockRole) String() string { return fmt.Sprintf("%s (the key exists: %t)", r.form, r.keyExists) }

func (r lockRival) String() string { return r.do + " " + r.form.String() }

// hint returns the rule that the case is about. The cases before it, with simpler roles and rivals, have passed.
func (c lockCase) hint() string {
	switch {
	case c.role.form.Verb == requests.Check:
		return "A condition must still hold at the commit, so a prepare also locks the keys that it only reads."
	case c.rival.do == freeze:
		return "The commit will come to this group, so the shard must stay until it has."
	case c.rival.form.Verb == requests.List:
		return "A list reads every key with its prefix, even one that a prepared transaction is about to create."
	case !c.role.keyExists:
		return "A prepare locks every key that it puts or deletes, even one that does not exist yet."
	case c.rival.form.Verb == requests.Get, c.rival.form.Verb == requests.Check:
		return "The transaction may have been committed at another group, and then the old value is stale. A lock must keep readers away too."
	}
	return ""
}

// tryEveryLock runs all cases. A refused rival changes nothing, so the rivals of a role and an outcome share one lock.
// It leaves a lock of each role behind, for the restarts.
func (m *model) tryEveryLock() {
	roles, rivals := everyLockRole(), everyLockRival()
	table := pairwise.Table[lockCase]{Dimensions: []pairwise.Dimension[lockCase]{
		pairwise.Over("role", func(c *lockCase) *lockRole { return &c.role }, roles...),
		pairwise.Over("outcome", func(c *lockCase) *string { return &c.outcome }, commit, abort),
		pairwise.Over("rival", func(c *lockCase) *lockRival { return &c.rival }, rivals...),
	}}
	clients := map[requests.Form]*session{} // for each form that has a session
	for _, rival := range rivals {
		if rival.form.InSession {
			clients[rival.form] = m.openSessionAnywhere()
		}
	}

	var reached []lockCase
	for cases := range slices.Chunk(table.All(), len(rivals)) {
		m.tryLock(cases, clients)
		if !m.Over() {
			reached = append(reached, cases...)
		}
	}
	m.RecordPairs(table.Count(reached))
	for _, role := range roles {
		m.lockNewKey(role)
	}
}

// lockNewKey prepares a transaction of one key, in a shard of its own that may have moved.
func (m *model) lockNewKey(role lockRole) (key string, holder *transaction) {
	m.NewNarrative()
	sh := m.unusedShard(false)
	key = sh.name + "1"
	if role.keyExists {
		m.put(key)
	}
	if m.oneIn(2) {
		m.moveOn(sh)
	}
	r := m.requestFor(role.form, key)
	r.Other = ""
	return key, m.sendVote(sh.owner, prepare, r.Txn())
}

// sendVote asks g to vote on a new transaction.
func (m *model) sendVote(g *testbed.Group, do string, txn testbed.Txn) *transaction {
	return m.sendPart(g, do, m.unusedID(), &txn)
}

// tryLock runs cases that differ only in their rival. After the outcome, the sessions and the mover try again.
func (m *model) tryLock(cases []lockCase, clients map[requests.Form]*session) {
	key, holder := m.lockNewKey(cases[0].role)
	if m.Over() {
		return
	}
	g, sh := holder.group, m.shardOf(key)
	for _, c := range cases {
		m.Suspect(c.hint(), func() {
			m.OmitRefusals(func() { m.meetLock(g, key, c.rival, clients[c.rival.form]) })
		})
	}
	m.sendPart(g, cases[0].outcome, holder.id, nil)
	m.check(key)

	m.Suspect("Like a 421, a 423 means that the write did not happen. It must not be kept in the session.", func() {
		for _, c := range cases {
			if s := clients[c.rival.form]; s != nil {
				m.send(g, s.writes[len(s.writes)-1])
			}
		}
	})
	m.freeze(sh.name)
	m.sendVote(g, prepare, *writing(key, m.newValue()))
	m.installElsewhere(sh, 0)
	m.sendPart(g, cases[0].outcome, holder.id, nil)
	m.look(sh)
}

func (m *model) meetLock(g *testbed.Group, key string, rival lockRival, s *session) {
	r := m.requestFor(rival.form, key)
	switch rival.do {
	case "":
		m.ask(r, s, g)
	case freeze:
		m.freeze(firstCharacter(key))
	default:
		if t := m.sendVote(g, rival.do, r.Txn()); t.state == prepare { // two readers may share a lock
			m.sendPart(g, abort, t.id, nil)
		}
	}
}
