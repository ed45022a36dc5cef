package sharding

import (
	"net/http"
	"sync"
	"sync/atomic"

	"zeyrho/harness/judge/parts/testbed"
)

// shardsFailover keeps one of b's nodes down while shards come and go, and until the others have cut their
// logs. Then it restarts them, so that they have only a snapshot to send, and makes that node the leader.
// In the end, a leader is deposed.
func shardsFailover(m *model) {
	a, b := m.start(1, 3)
	m.put("uma")
	m.put("ulf")
	m.move("u", b)
	filler := m.fillerKey(b)
	late := m.FindLeader(b)%b.Nodes + 1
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

	m.Kill(b, b.Except(late)...) // a leader may keep in memory the entries that it has cut from its disk
	m.Revive(b, b.All()...)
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
	m.deposeWithPhases(b, a)
}

// deposeWithPhases has the leader of g, a group of three, deposed with a freeze and an install in its log. It may
// leave their outcomes unknown, but a mover believes a 200. Nothing would show whether a drop was carried out.
func (m *model) deposeWithPhases(g, other *testbed.Group) {
	m.NewNarrative()
	leaving, coming := m.shardOf("x"), m.shardOf("y")
	m.put("xia")
	m.put("yan")
	m.move(leaving.name, g)
	m.freeze(coming.name)
	out, in := step{freeze, leaving.name, 2}, step{install, coming.name, 1}
	answers := m.askDeposedLeader(g, out.request(nil), in.request(coming.moves[0].parcel))
	if m.Over() {
		return
	}

	const hint = "That node was cut off, and then deposed with the phase in its log. Only a phase that is committed may get 200 or 409. Otherwise answer 500, so that the mover asks again."
	m.Suspect(hint, func() {
		for i, st := range []step{out, in} {
			if a := answers[i]; a.IsDefinite() && a.Status != http.StatusOK {
				m.Fail("%s answered “%s” with %s, but that phase is due.", a.Line.To, st, a)
			}
		}
		if a := answers[0]; a.IsDefinite() && m.Ask(g, testbed.Get("xia")).Status != wrongGroup {
			m.Fail("%s answered “%s” with 200, but %s still serves that shard. A mover would now install it at a second group.", a.Line.To, out, g.Name)
		}
		if a := answers[1]; a.IsDefinite() && m.Ask(g, testbed.Get("yan")).Status == wrongGroup {
			m.Fail("%s answered “%s” with 200, but %s does not serve that shard. A mover would now drop its only copy.", a.Line.To, in, g.Name)
		}
	})
	m.install(coming.name, g)
	m.handOver(leaving.name, other)
	m.check("xia", "yan")
}

// askDeposedLeader cuts off the leader of g and sends it some requests. The links are repaired once the others have a
// new leader. A node that refuses at once has already stepped down, so then it tries again.
func (m *model) askDeposedLeader(g *testbed.Group, requests ...testbed.Request) []testbed.Answer {
	answers := make([]testbed.Answer, len(requests))
	for range 2 * g.Nodes {
		node := m.FindLeader(g)
		m.Split(g, g.Except(node))
		var all sync.WaitGroup
		var refused atomic.Int64
		for i, q := range requests {
			all.Go(func() {
				answers[i] = m.AskNode(g, node, q, m.Limit())
				if answers[i].Status == http.StatusServiceUnavailable {
					refused.Add(1)
				}
			})
		}
		m.Sleep(commitDelay)
		isTaken := int(refused.Load()) < len(requests)
		if isTaken && !m.AskAmong(g, g.Except(node), testbed.OpenSession(), m.Limit()).IsDefinite() {
			m.FailLate(m.Limit(), "%s are a quorum, and have not taken over from %s, which is cut off.", g.NameOf(g.Except(node)...), g.NameOf(node))
		}
		m.Heal(g)
		all.Wait()
		if isTaken {
			return answers
		}
	}
	m.Abandon("a leader that is cut off takes a phase into its log")
	return answers
}

// readFirst takes shard t from a group of three and restarts it. A read is the first request that its new leader
// gets, so the freeze is in that leader's log, and has not been applied yet.
func (m *model) readFirst(from, to *testbed.Group) {
	m.NewNarrative()
	m.handOver("t", to)
	m.put("tom")
	m.Kill(from, from.Running()...)
	m.Revive(from, from.All()...)
	m.Suspect("A new leader may not have applied the freeze yet. Check a read's shard when the read is applied, and not on arrival.", func() {
		m.get(from, "tom")
	})
}

// makeLeader leaves g with a quorum in which only node has the last entry, so that only node can win.
func (m *model) makeLeader(g *testbed.Group, node int, filler string) {
	leader := m.FindLeader(g)
	if leader == node {
		return
	}
	follower := g.Except(node, leader)[0]
	m.Kill(g, follower)
	m.Omit(m.Ask(g, testbed.Put(filler, "x").Harmless()).Line)
	m.Kill(g, leader)
	m.Revive(g, follower)
	if m.AwaitLeader(g) != node {
		m.Note(g.NameOf(g.Leader()), "answers the clients, and may pass their requests on")
	} else {
		m.Note(g.NameOf(node), "leads")
	}
}
