package sharding

// lookAgain is the model's part of the ending. All nodes have just been restarted.
func (m *model) lookAgain() {
	if m.Over() {
		return
	}
	m.lookAfterRestart()
	if m.mover != nil {
		m.mover.lookAtMap()
		return
	}
	m.repeatLastSteps()
	m.retryLastWrites()
	m.finishTransactions()
	for _, sh := range m.checkedShards() {
		m.Focus(sh.name)
		m.installElsewhere(sh, m.Rand.IntN(2))
		m.look(sh)
	}
	for _, sh := range m.someShards() {
		key := pick(m.Rand, sh.keys())
		m.Focus(key)
		m.put(key)
		m.moveOn(sh)
		m.look(sh)
	}
	m.retryLastWrites()
}

func (m *model) lookAfterRestart() {
	m.Suspect("These answers were right until the restart. All that a group knows must be in its log, and in its snapshot.", func() {
		m.lookAtShards()
		for _, t := range m.prepared() {
			m.Focus(topicOf(*t.txn))
			m.checkLocks(t)
		}
		m.Focus("")
	})
}

// readBack follows an enumeration. It looks at everything in memory, and again once the groups have replayed their
// logs. Then it makes all take a snapshot, from which the ending restarts them.
func (m *model) readBack() {
	m.retell()
	m.lookAtShards()
	m.Restart(m.groups...)
	m.lookAfterRestart()
	m.retryLastWrites()
	for _, g := range m.groups {
		m.snapshot(g)
	}
}

// someShards draws a few of the checkedShards.
func (m *model) someShards() []*shard {
	const few = 4
	all := shuffled(m.Rand, m.checkedShards())
	return all[:min(few, len(all))]
}

// lookAtShards checks who serves each shard, and with which keys.
func (m *model) lookAtShards() {
	for _, sh := range m.checkedShards() {
		m.look(sh)
	}
	m.listAll(pick(m.Rand, m.groups))
}

// repeatLastSteps sends each group its last step for each shard. A frozen shard goes on with the new parcel.
func (m *model) repeatLastSteps() {
	if m.task < taskNumbers {
		return
	}
	defer m.Focus("")
	for _, sh := range m.checkedShards() {
		m.Focus(sh.name)
		for _, g := range m.groups {
			if last, found := sh.last[g]; found {
				m.repeat(last.Do, last.Shard, last.Move)
			}
		}
	}
}

// retryLastWrites sends each session's last write to the group that serves its key.
func (m *model) retryLastWrites() {
	defer m.Focus("")
	for _, s := range m.sessions {
		if len(s.writes) == 0 {
			continue
		}
		w := s.writes[len(s.writes)-1]
		key := w.effect.Keys()[0]
		if owner := m.shardOf(key).owner; owner != nil {
			m.Focus(key)
			m.send(owner, w)
		}
	}
}

// finishTransactions checks every outcome, and gives one to each transaction that is prepared.
func (m *model) finishTransactions() {
	defer m.Focus("")
	for _, t := range m.transactions {
		m.Focus("")
		if t.txn != nil {
			m.Focus(topicOf(*t.txn))
		}
		m.repeatParts(t)
		if t.state == prepare {
			m.sendPart(t.group, pick(m.Rand, []string{commit, abort}), t.id, nil)
		}
	}
}
