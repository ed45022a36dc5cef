package heldwrites

import (
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/util/slicesx"
)

// This file holds the fates that end a term.

// changeLeader ends the hold with an election, whose winner gets the rivals of cases. It reports whether the fate
// has come about.
func (t *test) changeLeader(f holdFate, h hold, cases []*testCase) (cameAbout bool) {
	old := t.Leader
	switch f {
	case leaderDeposed:
		reconnect := t.Isolate(old)
		t.AwaitNewLeader()
		t.askSuccessor(cases)
		reconnect()
		h.release()
	case leaderReturns:
		reconnect := t.Isolate(old)
		t.AwaitNewLeader()
		reconnect()
		h.release()
		isBack := t.elect(old)
		t.FindLeader()
		t.askSuccessor(cases)
		return isBack && t.Leader == old
	case leaderKilled, leaderStopped:
		t.endLeader(f, h)
		t.AwaitNewLeader()
		t.askSuccessor(cases)
		t.Start(old)
	case allRestarted:
		t.Store.Restart()
		h.release()
		t.AwaitLeader()
		t.askSuccessor(cases)
	}
	return true
}

// endLeader ends the leader's process, and the hold. After SIGTERM, the leader first meets writes that it cannot
// commit, and then gets time to finish them. Nothing obliges it to exit.
func (t *test) endLeader(f holdFate, h hold) {
	if f == leaderKilled {
		t.Kill()
		h.release()
		return
	}
	process := t.Node(t.Leader).Process
	t.R.RecordFault(rig.NodeName(t.Leader), "SIGTERM")
	t.R.Must(process.Terminate())
	t.R.HoldsWithin(2*timeToAct, process.Ended)
	h.release()
	t.R.HoldsWithin(time.Second, process.Ended)
	t.Kill()
}

// elect waits until a deposed leader has its successor's log. Then it loses the messages of the others, so that
// only this node can win. It reports whether it has.
func (t *test) elect(node int) bool {
	const limit = 5 * time.Second // two elections, with timeouts of two seconds
	leads := func() bool {
		leader, _ := t.Tap.Leader()
		return leader == node
	}
	hasCaughtUp := t.traffic.shows(func() bool { return t.traffic.accepted[node] == t.traffic.last })
	t.R.HoldsWithin(time.Second, func() bool { return hasCaughtUp() || leads() })

	t.R.RecordFault(rig.NodeName(node), "only its messages arrive, until it leads again")
	t.traffic.locked(func() { t.traffic.candidate = node })
	defer t.traffic.locked(func() { t.traffic.candidate = 0 })
	return t.R.HoldsWithin(limit, leads)
}

func (t *test) askSuccessor(cases []*testCase) {
	rivals := slicesx.Map(cases, func(c *testCase) *call { return t.startRival(c, t.Leader) })
	t.awaitAnswers(rivals)
}
