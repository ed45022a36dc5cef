package wasmsim

import (
	"net/http"
	"time"
)

// partitionDuration is long enough for a node to time out twice, even with timeouts of two seconds.
const partitionDuration = 5 * time.Second

// checkPreVote has a follower come back from a network partition. Then that follower loses only the leader,
// while its log is up to date and the others can hear it. At last, the leader is cut off.
func checkPreVote(a *challengeRun) {
	if len(a.nodes) == 1 {
		return
	}
	leader := a.leader
	follower := pick(a.rng, a.otherNodes(leader)...)

	a.recordFaultf(follower, "it is cut off for %v", partitionDuration)
	a.partition(follower, a.otherNodes(follower)...)
	a.requestAndWait(leader, a.newScriptWrite(scriptValue))
	a.expect(a.keepsLeading(), "%s led and could always reach a quorum, but it was deposed when %s came back from a network partition. A node that cannot win an election must not raise its term",
		leader.name, follower.name)

	a.recordFaultf(follower, "it loses touch with the leader for %v", partitionDuration)
	a.partition(follower, leader)
	a.expect(a.keepsLeading(), "%s was deposed when %s lost touch with it, although the others still heard its heartbeats. A node that has a live leader must not help to replace it",
		leader.name, follower.name)

	a.recordFaultf(leader, "the leader is cut off")
	a.partition(leader, a.otherNodes(leader)...)
	took, refused := a.timeToRefuse()
	a.expect(refused, "%s has heard from no other node for %v, and still does not answer a write with NotLeader. A leader that hears no quorum must step down",
		leader.name, partitionDuration)
	a.recordMeasurement("until a leader that is cut off refuses clients: %.1f s", took.Seconds())
}

// partition cuts the links between n and some others, both ways, for partitionDuration.
func (a *challengeRun) partition(n *node, from ...*node) {
	if a.ended {
		return
	}
	for _, other := range from {
		for _, ends := range [][2]*node{{n, other}, {other, n}} {
			a.link(ends[0], ends[1]).cutUntil = a.now + partitionDuration
			a.scheduleAfter(partitionDuration, a.recordCut(ends[0], ends[1]))
		}
	}
}

// keepsLeading waits until a cut is over, and reports whether the leader then acknowledges every write
// for a while, in the same term.
func (a *challengeRun) keepsLeading() bool {
	const writes, apart = 10, 150 * time.Millisecond
	term := a.network.term
	deposed := func() bool { return a.network.term != term }

	a.await(partitionDuration, deposed)
	for range writes {
		if deposed() || a.requestAndWait(a.leader, a.newScriptWrite(scriptValue)) != http.StatusOK {
			return false
		}
		a.await(apart, deposed)
	}
	return !deposed()
}

// timeToRefuse sends the leader writes until it refuses one, for at most partitionDuration.
func (a *challengeRun) timeToRefuse() (took time.Duration, refused bool) {
	const apart = 100 * time.Millisecond
	began := a.now
	for range partitionDuration / apart {
		a.newClientAt(a.leader).tryOnce(a.newScriptWrite(scriptValue), func(status int) { refused = refused || status == http.StatusServiceUnavailable })
		if a.await(apart, func() bool { return refused }) {
			break
		}
	}
	return a.now - began, refused
}
