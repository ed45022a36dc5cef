package sharding

import (
	"fmt"
	"maps"
	"net/http"
	"slices"

	"zeyrho/harness/judge/parts/testbed"
)

// moverModel is a model whose shards are moved by the reader's shard map. It looks at outcomes: after a 200,
// which group serves the shard, and with which keys? The steps that the relay has seen mostly just choose the hint.
type moverModel struct {
	*model
	relay    *relay
	shardMap *testbed.Group

	// unsettled holds the group that was last asked for, for each shard whose move may be unfinished.
	unsettled map[*shard]*testbed.Group
}

// operation is an operator's request for a move. It is sent once.
type operation struct {
	shard *shard
	to    *testbed.Group

	since    int       // how many of the shard's steps had passed when it was sent
	passages []passage // the shard's steps until the answer came
	pendingAnswer
}

// startMover starts the groups a, b and c, and a shard map with the given number of nodes.
func startMover(m *model, nodes int) *moverModel {
	r := newRelay(m.Script)
	groups, shardMap := r.start(nodes, func(string) []string { return nil })
	m.groups = groups
	m.mover = &moverModel{model: m, relay: r, shardMap: shardMap, unsettled: map[*shard]*testbed.Group{}}
	return m.mover
}

func moveRequest(shard, to string) testbed.Request {
	return testbed.Call("operator", "Move", fmt.Sprintf("move %s to %s", shard, to), map[string]string{"Shard": shard, "To": to}).About(shard)
}

// moveTo asks for a move until it gets 200. Then that group, and no other, must serve the shard's last writes.
// It writes a key again, so that a parcel of the past is noticed.
func (m *moverModel) moveTo(sh *shard, to *testbed.Group, hint string) {
	key := sh.keys()[0]
	m.explaining(sh, hint, func() {
		m.requireMove(sh, to)
		sh.owner, sh.unchecked = to, false
		delete(m.unsettled, sh)
		m.look(sh)
	})
	m.put(key)
}

// requireMove asks for a move that must get 200.
func (m *moverModel) requireMove(sh *shard, to *testbed.Group) {
	q := moveRequest(sh.name, to.Name)
	a := m.Ask(m.shardMap, q)
	fail := func() { m.Fail("%s answered “%s” with %s. The answer must be 200.", m.shardMap.Name, q.Text, a) }
	switch {
	case a.OK():
	case a.Status == http.StatusBadRequest && len(sh.name) > 1:
		m.Suspect(fmt.Sprintf("400 is for a request that makes no sense, but %s is a shard: one Unicode code point, although it takes %d bytes. "+
			"To check the length of a shard's name, count code points.", sh.name, len(sh.name)), fail)
	default:
		fail()
	}
}

// explaining runs a probe of one shard. If that fails, the shard's steps choose the hint, or else it is suspicion.
func (m *moverModel) explaining(sh *shard, suspicion string, probe func()) {
	m.Focus(sh.keys()[0])
	defer m.Focus("")
	m.Diagnose(func(testbed.Failure) string { return diagnose(m.relay.passagesOf(sh.name), suspicion) }, probe)
}

// begin asks a node of the shard map for a move, and does not wait for the answer.
func (m *moverModel) begin(node int, sh *shard, to *testbed.Group) *operation {
	sh.unchecked, m.unsettled[sh] = true, to
	op := &operation{shard: sh, to: to, since: len(m.relay.passagesOf(sh.name))}
	s := m.Script
	op.pendingAnswer = askInBackground(func() testbed.Answer {
		a := s.AskNode(m.shardMap, node, moveRequest(sh.name, to.Name), s.Limit())
		op.passages = m.relay.passagesOf(sh.name)
		return a
	})
	return op
}

// await waits for the answers to some operations. Whatever has happened to them, a 200 must be true, and a move
// must have one destination.
func (m *moverModel) await(ops []*operation, hint string) {
	for _, op := range ops {
		op.await()
	}
	for _, op := range ops {
		m.explaining(op.shard, hint, func() {
			if first, second, found := installedTwice(op.passages); found {
				m.Fail("Both %s and %s have installed move %d of shard %s. A move must have one destination, or two groups serve the same keys.", first.group, second.group, first.Move, first.Shard)
			}
			if op.await().OK() && !hasServed(op.passages, op.since, op.to.Name) {
				m.Fail("The shard map answered “move %s to %s” with 200, but %[2]s has not served that shard since the request was sent.", op.shard.name, op.to.Name)
			}
		})
	}
}

// settle ends a shard's unfinished move, and makes a further one. Once plans are written down, the operator has
// another group in mind by then.
func (m *moverModel) settle(sh *shard, hint string) {
	to := m.unsettled[sh]
	if m.task >= taskPlan {
		to = m.otherThan(to)
	}
	m.settleAt(sh, to, hint)
}

// settleAt is settle with the group that the operator asks for first.
func (m *moverModel) settleAt(sh *shard, to *testbed.Group, hint string) {
	source := sh.owner
	m.moveTo(sh, to, hint)
	m.moveTo(sh, m.otherThan(to, source), hint)
	m.awaitDrops(sh)
}

// awaitDrops waits until no group has a frozen copy of a shard whose moves have all ended.
func (m *moverModel) awaitDrops(sh *shard) {
	for _, g := range m.groups {
		if !m.Within(m.Limit(), func() bool { return !keepsCopy(m.relay.passagesOf(sh.name), g.Name) }) {
			m.Focus(sh.name)
			m.FailLate(m.Limit(), "Shard %s has left %s, but %[2]s has taken no drop. It would keep its copy for ever.", sh.name, g.Name)
		}
	}
}

// writeAnywhere writes a key of an unsettled shard at the first group that takes it. A frozen shard has none.
func (m *moverModel) writeAnywhere(sh *shard) {
	w := putOf(sh.keys()[0], m.newValue())
	if g, a := askGroups(m.Script, shuffled(m.Rand, m.groups), w.request); a.Status != wrongGroup {
		m.explaining(sh, "", func() { m.judgeOutcome(g, w, a) })
	}
}

// lengthenLog gives the shard map a reason for a snapshot. It opens sessions, because the map's keys are the mover's.
func lengthenLog(s *testbed.Script, shardMap *testbed.Group) {
	const clients, each = 8, 13
	testbed.AtOnce(clients, func(int) {
		for range each {
			s.AwaitLeader(shardMap)
		}
	})
	s.Note(shardMap.Name, "opens %d sessions, and may take a snapshot", clients*each)
}

// lookAtMap is the shard map's part of the ending: it must know where each shard is, and finish what it has begun.
func (m *moverModel) lookAtMap() {
	const hint = "After a restart, the mover must still know where the shard is, and its last move's number. Keep both in the store."
	for _, sh := range m.someShards() {
		m.moveTo(sh, m.otherThan(sh.owner), hint)
	}
	for _, name := range slices.Sorted(maps.Keys(m.shards)) {
		if sh := m.shards[name]; m.unsettled[sh] != nil {
			m.settle(sh, "")
		}
	}
	m.deliverSomeCopies()
}

// deliverSomeCopies lets about half of the late copies arrive.
func (m *moverModel) deliverSomeCopies() {
	m.relay.deliverCopies(m.Rand, func(message) bool { return m.oneIn(2) })
}
