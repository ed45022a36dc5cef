package sharding

import "time"

// This file disturbs the reader's mover at random, with several faults in one move.

// newShards returns shards with a key each, which have never moved.
func (m *moverModel) newShards(n int) (shards []*shard) {
	for range n {
		sh := m.unusedShard(m.oneIn(4))
		m.put(sh.name + "1")
		shards = append(shards, sh)
	}
	return shards
}

// wander plays rounds in which operators ask for moves of several shards at once, and the seed draws a fate for
// each step. It leaves some moves unfinished.
func (m *moverModel) wander(rounds int) {
	const shardsAtOnce = 3
	m.NewNarrative()
	shards := m.newShards(shardsAtOnce)
	deathRound := m.Rand.IntN(2 * rounds)
	for round := 0; round < rounds && !m.Over(); round++ {
		leader := m.FindLeader(m.shardMap)
		var ops []*operation
		for _, sh := range shards {
			m.drawFates(sh)
			ops = append(ops, m.drawOperations(sh, leader)...)
		}
		if m.task >= taskPlan && round == deathRound {
			m.Sleep(time.Duration(m.Rand.Int64N(int64(30 * time.Millisecond))))
			m.restartLeader(m.shardMap, leader)
		}
		m.await(ops, "")
		m.deliverSomeCopies()
		for _, sh := range shards {
			m.writeAnywhere(sh)
			if m.oneIn(3) {
				m.settle(sh, "")
			}
		}
	}
}

// drawFates decides what happens to the steps of a shard's next move.
func (m *moverModel) drawFates(sh *shard) {
	m.relay.removeTraps(sh.name)
	for _, at := range everyMoment {
		f := pick(m.Rand, []relayFate{delay, duplicate, lose, strand, sayUnknown, sayNoLeader})
		if m.oneIn(3) && f.isPossibleAt(at) {
			m.relay.setTrap(sh.name, at).fate <- f
		}
	}
}

// drawOperations has as many operators ask for a shard as the test's task allows.
func (m *moverModel) drawOperations(sh *shard, leader int) (ops []*operation) {
	to := m.unsettled[sh]
	if to == nil || m.task >= taskPlan {
		to = pick(m.Rand, m.groups)
	}
	ops = append(ops, m.begin(leader, sh, to))
	for m.task >= taskRivals && len(ops) < 3 && m.oneIn(2) {
		node := pick(m.Rand, append(m.shardMap.All(), leader, leader))
		ops = append(ops, m.begin(node, sh, pick(m.Rand, m.groups)))
	}
	return ops
}

// settleAfter waits for some operations, lets clients write, and then settles their shards.
func (m *moverModel) settleAfter(ops []*operation, hint string) {
	m.await(ops, hint)
	for _, op := range ops {
		if m.unsettled[op.shard] != nil {
			m.writeAnywhere(op.shard)
			m.settle(op.shard, hint)
		}
	}
}
