package sharding

import (
	"slices"

	"zeyrho/harness/internal/judge/parts/script"
)

// shardsFailover keeps one of b's nodes down while shards come and go, and until the others have cut their
// logs. Then it makes that node the leader.
func shardsFailover(m *model) {
	m.start(1, 3)
	a, b := m.groups[0], m.groups[1]
	m.put("uma")
	m.put("ulf")
	m.move("u", b)
	filler := m.fillerKey(b)
	late := m.AwaitLeader(b)%b.Nodes + 1
	m.Sleep(2 * commitDelay) // it hears that those steps are committed
	m.Kill(b, late)

	client := m.openSession(a)
	m.advanceCounter(a, 20)
	answered := client.next(putOf("tom", m.newValue()))
	m.send(a, answered)
	m.move("t", b)
	m.send(b, m.openSession(b).next(deleteOf("ulf")))
	m.freeze("u")
	m.ForceSnapshot(b, filler)
	m.check("tom", "uma")

	m.Revive(b, late)
	m.makeLeader(b, late, filler)
	const hint = "This node has only a snapshot of those moves. It must hold each shard's last phase, the frozen keys, the counter and the sessions, and replace all that the node had before."
	m.Suspect(hint, func() {
		m.check("tom", "uma")
		m.send(b, answered)
		m.send(b, client.next(putOf("tom", m.newValue())))
		m.repeat(install, "t", 1)
		m.repeat(install, "u", 1)
		m.check("tom", "uma")
		m.repeat(freeze, "u", 2)
		m.install("u", a)
		m.check("uma", "ulf")
	})
	m.readFirst(b, a)
}

// readFirst takes shard t from a group of three and restarts it. A read is the first request that its new leader
// gets, so the freeze is in that leader's log, and has not been applied yet.
func (m *model) readFirst(from, to *script.Group) {
	m.NewStory()
	m.handOver("t", to)
	m.put("tom")
	m.Kill(from, from.Running()...)
	m.Revive(from, from.All()...)
	m.Suspect("A new leader may not have applied the freeze yet. Check a read's shard when the read is applied, and not on arrival.", func() {
		m.get(from, "tom")
	})
}

// makeLeader leaves g with a quorum in which only node has the last entry, so that only node can win.
func (m *model) makeLeader(g *script.Group, node int, filler string) {
	others := slices.DeleteFunc(g.All(), func(other int) bool { return other == node })
	leader := m.AwaitLeader(g)
	if leader == node {
		return
	}
	follower := others[0] + others[1] - leader
	m.Kill(g, follower)
	m.Omit(m.Ask(g, script.Put(filler, "x").Harmless()).Line)
	m.Kill(g, leader)
	m.Revive(g, follower)
	if m.AwaitLeader(g) != node {
		m.Note(g.NameOf(g.Leader()), "answers the clients, and may pass their requests on")
	} else {
		m.Note(g.NameOf(node), "leads")
	}
}
