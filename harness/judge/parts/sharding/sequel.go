package sharding

import (
	"time"

	"zeyrho/harness/judge/parts/testbed"
)

// playSequel follows every plot. The seed draws what the plot did not need, as far as the test's task allows,
// and the state in which the ending finds the groups.
func (m *model) playSequel() {
	const actions, moverRounds, manyMoves = 40, 3, 11 // as text, move 10 comes before move 9
	if m.Over() {
		return
	}
	m.NewNarrative()
	if m.oneIn(2) {
		sh := m.unusedShard(m.oneIn(2))
		m.fill(sh)
		m.moveOn(sh)
	}
	if m.oneIn(4) {
		sh := m.unusedShard(false)
		for range manyMoves {
			m.put(sh.name + "1")
			m.moveOn(sh)
		}
	}
	if m.mover != nil {
		m.mover.wander(moverRounds)
		if m.oneIn(2) {
			lengthenLog(m.Script, m.mover.shardMap)
		}
	} else {
		m.converse(m.withElections(m.drawActions(actions)))
		m.maybeSnapshot() // what is left unfinished is then only in the log
		m.leaveUnfinished()
		m.maybeSnapshot()
	}
	m.retell()
	m.lookAtShards()
}

// moveOn moves a shard to some other group, unless that is too much to ask.
func (m *model) moveOn(sh *shard) {
	switch {
	case !m.mayMove(sh):
	case m.mover != nil:
		m.mover.moveTo(sh, m.otherThan(sh.owner), "")
	default:
		m.freeze(sh.name)
		m.installElsewhere(sh, m.Rand.IntN(2))
		m.drop(sh.name, len(sh.moves))
	}
}

func (m *model) mayMove(sh *shard) bool {
	const keys = 1000 // bytes
	return m.task >= taskSteps && sh.owner != nil && sh.size() <= largestShard+keys && len(m.lockedKeys(sh.name)) == 0
}

// fillableGroups returns the groups that can be given a fillerKey.
func (m *model) fillableGroups() []*testbed.Group {
	if m.task < taskSteps {
		return m.groups[:1]
	}
	return m.groups
}

func (m *model) maybeSnapshot() {
	for _, g := range m.fillableGroups() {
		if m.oneIn(6) {
			m.snapshot(g)
		}
	}
}

// leaveUnfinished leaves some shards frozen, some not dropped, and some with a prepared transaction.
func (m *model) leaveUnfinished() {
	for _, sh := range m.checkedShards() {
		switch roll := m.Rand.IntN(6); {
		case !m.mayMove(sh):
		case roll == 0:
			m.freeze(sh.name)
			m.installElsewhere(sh, m.Rand.IntN(2))
		case roll < 3:
			m.freeze(sh.name)
		case roll < 5 && m.task >= taskTwoPhase:
			m.prepareIn(sh)
		}
	}
}

// prepareIn prepares a transaction that reads one key of a shard, deletes one and creates one.
func (m *model) prepareIn(sh *shard) *transaction {
	id, keys := m.unusedID(), sh.keys()
	read := pick(m.Rand, keys)
	return m.sendPart(sh.owner, prepare, id, &testbed.Txn{
		If: map[string]int{read: sh.items[read].Version}, Put: map[string]string{sh.name + id: m.newValue()}, Delete: []string{pick(m.Rand, keys)},
	})
}

// longWait is how long the judge keeps a group waiting, to see whether it gives up. The pages name this time.
const longWait = 6 * time.Second

// outwait leaves a shard frozen, and a transaction prepared, for longWait. It calls meanwhile, which must restart no node.
func (m *model) outwait(meanwhile func()) {
	m.NewNarrative()
	frozen := m.unusedShard(false)
	m.put(frozen.name + "1")
	m.freeze(frozen.name)
	var inDoubt *transaction
	if m.task >= taskTwoPhase {
		inDoubt = m.prepareIn(m.unusedShard(false))
	}
	began := time.Now()
	meanwhile()
	m.Sleep(longWait - time.Since(began))
	m.Note("time", "%v have passed", longWait)

	if inDoubt != nil {
		m.Suspect("A group that has voted yes must not give up after a timeout. The transaction may have been committed elsewhere.", func() {
			m.checkLocks(inDoubt)
			m.sendPart(inDoubt.group, commit, inDoubt.id, nil)
		})
	}
	m.Suspect("A group must not give up on a move after a timeout. It cannot know whether the shard has been installed elsewhere.", func() {
		m.look(frozen)
		m.repeat(freeze, frozen.name, 1)
		m.installElsewhere(frozen, 0)
		m.look(frozen)
	})
}

// retell brings back all lines that were set aside. From now on a failure may be about any shard.
func (m *model) retell() {
	for _, line := range m.earlier {
		m.Tell(line)
	}
	m.earlier = nil
}
