package sharding

import (
	"math/rand/v2"
	"slices"
	"strings"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/requests"
)

// drawActions returns a random conversation about two shards of three keys each. It keeps to the test's task.
func (m *model) drawActions(length int) (actions []action) {
	for len(actions) < length {
		shard := m.Rand.IntN(2)
		switch roll := m.Rand.IntN(140); {
		case roll < 15:
			actions = append(actions, drawRead(m.Rand, shard))
		case roll < 57:
			actions = append(actions, m.drawWrite(shard))
		case roll < 97 && m.task >= taskSteps:
			actions = append(actions, m.drawStep(shard))
		case roll < 100 && m.task >= CounterTask:
			g := pick(m.Rand, m.groups)
			actions = append(actions, func(c *conversation) { c.advanceCounter(g, 5) })
		case m.task >= taskTwoPhase:
			actions = append(actions, drawPart(m.Rand, shard))
		}
	}
	return actions
}

// drawTarget returns an argument for conversation.target, which mostly means the owner.
func drawTarget(rng *rand.Rand) int { return rng.IntN(10) }

// drawStep returns a freeze, a freeze and its install, or a step of one of the last moves.
func (m *model) drawStep(shard int) action {
	kind, which := m.Rand.IntN(8), m.Rand.IntN(2)
	if kind < 4 {
		return func(c *conversation) {
			sh := c.shard(shard)
			if sh.owner != nil {
				c.freeze(sh.name)
			}
			if kind > 0 {
				c.installElsewhere(sh, which)
			}
		}
	}
	do, movesAgo := pick(m.Rand, []string{freeze, install, drop}), m.Rand.IntN(2)*m.Rand.IntN(4)
	return func(c *conversation) {
		sh := c.shard(shard)
		number := len(sh.moves) - movesAgo
		if number < 1 || do != freeze && sh.moves[number-1].to == nil {
			return
		}
		isDue := do == drop && sh.last[sh.moves[number-1].from] == step{freeze, sh.name, number}
		switch {
		case isDue:
			c.drop(sh.name, number)
		case c.task >= taskNumbers:
			c.repeat(do, sh.name, number)
		}
	}
}

func drawRead(rng *rand.Rand, shard int) action {
	isWrite := func(form requests.Form) bool { return !form.IsRead() }
	form := pick(rng, slices.DeleteFunc(requests.All(requests.Features{}), isWrite))
	target, number := drawTarget(rng), rng.IntN(3)
	return func(c *conversation) {
		key := c.key(shard, number)
		c.ask(requests.Request{Form: form, Key: key}, nil, c.target(target, key))
	}
}

// drawWrite returns a new write, with or without a session, or a copy of a session's write.
func (m *model) drawWrite(shard int) action {
	rng := m.Rand
	target, client, opener := drawTarget(rng), rng.IntN(4), rng.IntN(len(m.groups))
	isCopy, writesAgo := rng.IntN(3) == 0, rng.IntN(2)*rng.IntN(3)
	hasSession := client > 0 && m.task >= taskSessions
	otherShard := shard
	if !hasSession { // a session's write stays in one shard, because a store may keep sessions for each shard
		otherShard = rng.IntN(2)
	}
	newWrite := drawContents(rng, shard, otherShard)

	return func(c *conversation) {
		if hasSession && c.clients[client] == nil {
			c.clients[client] = c.openSession(c.groups[opener])
		}
		var w *write
		switch s := c.clients[client]; {
		case !hasSession:
			w = newWrite(c)
		case len(s.writes) > 0 && isCopy:
			w = s.writes[max(0, len(s.writes)-1-writesAgo)]
		case len(s.writes) > 0 && s.writes[len(s.writes)-1].first == nil: // a client goes on only once it has an answer
			w = s.writes[len(s.writes)-1]
		default:
			w = s.next(newWrite(c))
		}
		c.send(c.target(target, w.effect.Keys()[0]), w)
	}
}

// drawContents returns a function that makes a write of any form.
func drawContents(rng *rand.Rand, shard, otherShard int) func(*conversation) *write {
	form := pick(rng, requests.Writes(requests.Features{Txns: true}))
	if rng.IntN(4) == 0 { // most forms need a key that exists
		form = requests.Form{Verb: requests.Put}
	}
	number, isStale, odd := rng.IntN(3), rng.IntN(3) == 0, rng.IntN(2*len(oddValues))
	return func(c *conversation) *write {
		r := c.requestFor(form, c.key(shard, number))
		if isStale {
			r.Version = max(1, r.Version-1)
		}
		if c.hasOddValues && odd < len(oddValues) {
			r.Value = oddValues[odd]
		}
		if !form.InTxn {
			return writeOf(r)
		}
		r.Other = c.key(otherShard, (number+1)%3)
		return txnOf(asText(r.Txn()))
	}
}

// drawPart returns the next request of one of three coordinators: its outcome, a copy of its vote, or a new transaction.
func drawPart(rng *rand.Rand, shard int) action {
	coordinator, target, isCopy := rng.IntN(3), drawTarget(rng), rng.IntN(3) == 0
	vote, outcome := pick(rng, []string{prepare, prepare, prepare, commit}), pick(rng, []string{commit, commit, abort})
	abortIsFirst := rng.IntN(8) == 0
	newWrite := drawContents(rng, shard, rng.IntN(2))

	return func(c *conversation) {
		switch t := c.parts[coordinator]; {
		case t != nil && isCopy:
			c.repeatParts(t)
		case t != nil && t.state == prepare:
			c.sendPart(t.group, outcome, t.id, nil)
		default:
			txn := asText(newWrite(c).effect)
			g, id := c.target(target, txn.Keys()[0]), c.unusedID()
			if abortIsFirst {
				c.sendPart(g, abort, id, nil)
			}
			c.parts[coordinator] = c.sendPart(g, vote, id, &txn)
		}
	}
}

// asText returns t with values that a transaction can hold.
func asText(t testbed.Txn) testbed.Txn {
	for key, value := range t.Put {
		t.Put[key] = strings.ToValidUTF8(value, "?")
	}
	return t
}

// withRestarts adds two restarts of all groups to the second half of a conversation, the first after their snapshots.
func withRestarts(rng *rand.Rand, actions []action) []action {
	quarter := len(actions) / 4
	restart := func(c *conversation) { c.Restart(c.groups...) }
	snapshots := func(c *conversation) {
		for _, g := range c.groups {
			c.snapshot(g)
		}
	}
	actions = slices.Insert(actions, 3*quarter+rng.IntN(quarter/2), restart)
	return slices.Insert(actions, 2*quarter+rng.IntN(quarter/2), snapshots, restart)
}

// withElections gives each group of three another leader. In half of them, that is a node which has been down
// for a part of the conversation, and knows of it only from a snapshot.
func (m *model) withElections(actions []action) []action {
	for _, g := range m.groups {
		half := len(actions) / 2
		early, late := m.Rand.IntN(half), half+m.Rand.IntN(half)
		switch {
		case g.Nodes == 1:
		case m.oneIn(2):
			actions = slices.Insert(actions, late, func(c *conversation) { c.restartLeader(g, c.FindLeader(g)) })
		default:
			actions = slices.Insert(actions, late, func(c *conversation) { c.electTheAbsent(g) })
			actions = slices.Insert(actions, early, func(c *conversation) {
				if len(down(g)) == 0 {
					c.Kill(g, g.Except(c.FindLeader(g))[0])
				}
			})
		}
	}
	return actions
}

// down returns the nodes of g that are not running.
func down(g *testbed.Group) []int { return g.Except(g.Running()...) }

// electTheAbsent cuts g's log, and makes the node that is down its leader.
func (m *model) electTheAbsent(g *testbed.Group) {
	for _, node := range down(g) {
		m.snapshot(g)
		m.Revive(g, node)
		m.makeLeader(g, node, m.fillerKey(g))
		if former := down(g); len(former) > 0 {
			m.Revive(g, former...)
		}
	}
}

func (m *model) restartLeader(g *testbed.Group, leader int) {
	m.RestartNodes(g, leader)
	m.AwaitLeader(g)
}
