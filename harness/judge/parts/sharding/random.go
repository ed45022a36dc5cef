package sharding

import (
	"maps"
	"slices"
	"time"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig/edgecase"
	"zeyrho/harness/util/ddmin"
)

// This file plays random conversations, and shrinks one that fails. All of them talk to the test's groups,
// so a new attempt costs no start: it only takes shards that nobody has touched. Only a failure that needs
// one of the few odd shards is replayed on empty disks.

// action is a request or a fault in a random conversation. It does nothing if it makes no sense at the moment, so
// any of a conversation's actions can be left out.
type action func(*conversation)

// conversation is a model with names for the shards, sessions and transactions that actions know by number.
type conversation struct {
	*model
	style
	names   map[int]string
	clients map[int]*session
	parts   map[int]*transaction
	played  int // how many actions it has taken
}

func randomMoves(m *model) {
	const conversations, length = 2, 150
	m.start(1, 1, 1)
	m.outwait(func() {
		m.moveEveryOddShard()
		for range conversations {
			m.converse(m.drawActions(length))
		}
	})
	m.converse(withRestarts(m.Rand, m.drawActions(length)))
}

// moveEveryOddShard moves each shard with an odd name away from a plain one.
func (m *model) moveEveryOddShard() {
	odd := len(edgecase.Characters())
	var actions []action
	for shard := range odd + 1 {
		actions = append(actions, func(c *conversation) { c.put(c.key(shard, 0)) })
	}
	for shard := range odd {
		actions = append(actions, func(c *conversation) { c.moveOn(c.shard(shard)) })
	}
	m.converseIn(style{hasOddShards: true, keyEnds: []string{"1", "2", "3"}}, actions)
}

// converse plays actions with a model of their own, and then adds what that model knows to m.
func (m *model) converse(actions []action) { m.converseIn(m.drawStyle(), actions) }

func (m *model) converseIn(drawn style, actions []action) {
	for _, g := range m.fillableGroups() {
		m.fillerKey(g) // an attempt that fails must not be the one that has moved it
	}
	c := m.newConversation(drawn)
	if failure := m.attempt(c, actions); failure != nil {
		m.Adopt(m.shorten(c, actions, failure))
	}
	if !m.Over() {
		m.shards = c.shards
		m.sessions = append(m.sessions, c.sessions...)
		m.transactions = append(m.transactions, c.transactions...)
		m.earlier = append(m.earlier, c.Narrative()...)
	}
}

// newConversation returns a conversation that knows what m knows about the shards. It has no script yet.
func (m *model) newConversation(drawn style) *conversation {
	c := &conversation{model: newModel(nil, m.task), style: drawn, names: map[int]string{}, clients: map[int]*session{}, parts: map[int]*transaction{}}
	c.groups, c.shards, c.taken = m.groups, maps.Clone(m.shards), m.taken
	return c
}

// attempt plays actions in c, with a narrative of their own. It returns their failure, or nil.
func (m *model) attempt(c *conversation, actions []action) *testbed.Failure {
	return m.Try(func(s *testbed.Script) {
		c.Script = s
		c.play(actions)
	})
}

// shorten returns a failure like the one that actions have had in c, with as short a narrative as it can find.
func (m *model) shorten(c *conversation, actions []action, failure *testbed.Failure) *testbed.Failure {
	if !isWrongAnswer(failure) {
		return failure
	}
	const patience = 8 * time.Second // three times that if each attempt must wait for restarts and elections
	plain := c.style
	plain.hasOddShards = false
	onNewShards := func(actions []action) *testbed.Failure { return m.attempt(m.newConversation(plain), actions) }
	if !c.hasOddShards {
		return shrink(actions, failure, patience, onNewShards)
	}
	if again := onNewShards(actions); isWrongAnswer(again) {
		return shrink(actions, again, patience, onNewShards)
	}

	return shrink(actions[:c.played], failure, 3*patience, func(actions []action) *testbed.Failure {
		again := m.newConversation(c.style)
		again.shards, again.names = map[string]*shard{}, maps.Clone(c.names)
		return m.Try(func(s *testbed.Script) {
			again.Script = s
			s.OnEmptyDisks(m.groups, func() { again.play(actions) })
		})
	})
}

func isWrongAnswer(f *testbed.Failure) bool { return f != nil && f.Waited == 0 && !f.Unstaged }

// play takes the actions, and then finishes the transactions and the moves, and reads everything.
func (c *conversation) play(actions []action) {
	for _, act := range actions {
		if !c.Over() {
			act(c)
			c.played++
		}
	}
	for _, t := range c.prepared() {
		c.sendPart(t.group, commit, t.id, nil)
	}
	for _, number := range slices.Sorted(maps.Keys(c.names)) {
		c.installElsewhere(c.shard(number), 0)
		c.check(c.key(number, 0))
	}
}

// shrink removes actions, the last ones first, for as long as a wrong answer remains. It returns the last failure.
// It gives up when a reader has been kept waiting long enough.
func shrink(actions []action, failure *testbed.Failure, patience time.Duration, play func([]action) *testbed.Failure) *testbed.Failure {
	const mostAttempts = 400
	began, attempts := time.Now(), 0
	remove := func(fromEnd ddmin.Chunk) bool {
		attempts++
		if attempts > mostAttempts || time.Since(began) > patience {
			return false
		}
		fewer := slices.Concat(actions[:len(actions)-fromEnd.To], actions[len(actions)-fromEnd.From:])
		f := play(fewer)
		if !isWrongAnswer(f) {
			return false
		}
		actions, failure = fewer, f
		return true
	}
	for before := 0; len(actions) != before; { // removing one action can make another needless
		before = len(actions)
		ddmin.Reduce(func() int { return len(actions) }, remove)
	}
	return failure
}

func (c *conversation) shard(number int) *shard {
	if c.names[number] == "" {
		c.names[number] = c.unusedShard(c.hasOddShards).name
	}
	return c.shardOf(c.names[number])
}

func (c *conversation) key(shard, number int) string { return c.shard(shard).name + c.keyEnds[number] }

// target returns the group of that number. A higher number means the key's owner or, if it is frozen, its source.
func (c *conversation) target(number int, key string) *testbed.Group {
	sh := c.shardOf(key)
	switch {
	case number < len(c.groups):
		return c.groups[number]
	case sh.owner == nil:
		return sh.source()
	}
	return sh.owner
}
