package wasmsim

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/rig/history"
)

// After the faults, the operator finds out which list holds. Then it can make demands: a bare majority of that
// list must serve. Each ending first brings the cluster into a state in which that is hard. A store may refuse
// the changes that this takes, so an ending that does not get its way gives up.

// An ending returns the majority that must serve. If that is nil, the operator draws one.
var endings = []func(*operator) []int{
	(*operator).restartFromSnapshots,
	(*operator).needAStranger,
	(*operator).needTheNewcomer,
	(*operator).removeHalfway,
	(*operator).undoAChange,
	(*operator).removeBehindABacklog,
	(*operator).restartAfterChanges,
}

const (
	// newsTime is how long it may take until a follower knows that an entry is committed.
	newsTime = 300 * time.Millisecond
	// backlog is a number of writes that makes the store of the pages take a snapshot.
	backlog = 120
)

// runEnding begins when the clients have finished, with all machines up.
func (o *operator) runEnding() {
	o.rng = o.rngFor("ending")
	if o.plan.delayRate > 0 { // a request that a node has passed on may still arrive
		o.sleep(max(0, faultPhaseDuration+o.plan.maxDelay-o.now))
	}
	o.settle()

	var majority []int
	if o.plan.ending != nil && !o.ended {
		o.faultsInjected++
		majority = o.plan.ending(o)
	}
	if majority == nil {
		o.rejoin()
		o.settle()
		majority = o.drawMajority()
	}
	o.leaveOnly(majority)
}

// settle has a list acknowledged while no other request is under way. It tries all lists that may hold, and a
// store must acknowledge the list that does.
func (o *operator) settle() {
	o.wait(answerLimit, func() bool { return !slices.ContainsFunc(o.requests, func(r *request) bool { return !r.isOver() }) })
	o.demandWrite("all machines are running and the network has healed")
	lists := o.possibleLists()
	for i, end := 0, o.now+recoveryLimit; !o.ended; i++ {
		if o.insist(lists[i%len(lists)], answerLimit) {
			return
		}
		o.sleep(100 * time.Millisecond)
		if o.now >= end && !o.ended {
			o.reportViolation(MembersChecker, "all machines are running and the network has healed, but for %v SetMembers has not answered 200. The operator has asked for %s, which was acknowledged last, and for every other list that may hold. Asking for the list that already holds gets 200",
				recoveryLimit, listText(lists[0]))
		}
	}
}

// demandWrite ends the run unless a write is acknowledged. situation says why it should be.
func (o *operator) demandWrite(situation string) {
	c, acknowledged := &client{simulation: o.simulation, rng: o.rng, targetNode: o.nodes[o.members[0]-1]}, false
	since := o.now
	c.writeUntilAcked(scriptValue, func() { acknowledged = true })
	if !o.wait(recoveryLimit, func() bool { return acknowledged }) && !o.ended {
		o.reportViolation(MembersChecker, "since %.3f s, %s, but for %v no write has been acknowledged", since.Seconds(), situation, recoveryLimit)
	}
}

// drawMajority waits until the members have the news, and returns a bare majority of them. It prefers those that
// are not on the first list.
func (o *operator) drawMajority() []int {
	o.awaitLogs(o.members...)
	o.sleep(newsTime)
	newcomers := without(o.members, o.plan.group.Members...)
	return append(o.shuffled(newcomers), o.shuffled(without(o.members, newcomers...))...)[:len(o.members)/2+1]
}

// awaitLogs waits until some nodes have the log of the leader, as far as its messages show.
func (o *operator) awaitLogs(ids ...int) {
	o.wait(electionTime, func() bool {
		return !slices.ContainsFunc(ids, func(id int) bool {
			return o.nodes[id-1] != o.network.leader && o.network.acked[id] < o.network.logEnd
		})
	})
}

// leaveOnly kills all machines but a majority of the members. Those must take a write, and have every key.
func (o *operator) leaveOnly(majority []int) {
	if o.ended {
		return
	}
	for _, id := range o.plan.group.Except(majority...) {
		o.nodes[id-1].kill()
	}
	o.rejoin()
	running := listText(slices.Sorted(slices.Values(majority)))
	o.demandWrite(fmt.Sprintf("the machines %s are running and connected. They are a majority of %s, the list that was acknowledged last", running, listText(o.members)))

	c := &client{simulation: o.simulation, rng: o.rng, rec: o.rec.Client(), targetNode: o.nodes[majority[0]-1], versions: map[string]uint64{}}
	for _, key := range o.plan.keys {
		if o.ended {
			return
		}
		answered := false
		c.get(key, func(history.Op) { answered = true })
		if !o.wait(recoveryLimit, func() bool { return answered }) && !o.ended {
			o.reportViolation(MembersChecker, "the machines %s are a majority of the members %s, but for %v they have not answered a read", running, listText(o.members), recoveryLimit)
		}
	}
}

// restartAfterChanges restarts the members just after some changes.
func (o *operator) restartAfterChanges() []int { return o.changeAndRestart(0) }

// restartFromSnapshots restarts them once the last change has left their logs.
func (o *operator) restartFromSnapshots() []int { return o.changeAndRestart(backlog) }

func (o *operator) changeAndRestart(writes int) []int {
	leader, _, ok := o.prepare(3)
	if !ok || !o.makeChanges(o.stepsTowards(toggle(o.plan.group.Except(o.plan.group.Members...), leader.id), leader)) {
		return nil
	}
	o.network.leader.sendWrites(writes, func() { writes-- })
	o.wait(answerLimit, func() bool { return writes == 0 })
	majority := o.drawMajority()
	for _, id := range majority {
		o.restart(o.nodes[id-1])
	}
	return majority
}

func (o *operator) restart(n *node) {
	if !o.ended {
		n.kill()
		n.start()
	}
}

// needAStranger replaces one follower while the other is cut off. That one must then vote for the new member.
func (o *operator) needAStranger() []int {
	_, followers, ok := o.prepare(3)
	if !ok {
		return nil
	}
	spare := pick(o.rng, o.plan.group.Except(o.members...)...)
	grown := toggle(o.members, spare)
	o.split(followers[0])
	if !o.makeChanges([][]int{grown, without(grown, followers[1])}) {
		return nil
	}
	o.awaitLogs(spare)
	o.sleep(newsTime)
	return []int{followers[0], spare}
}

// needTheNewcomer adds a machine that has just been cut off. It must vote before it knows that it is a member.
func (o *operator) needTheNewcomer() []int {
	_, followers, ok := o.prepare(3)
	if !ok {
		return nil
	}
	spare := pick(o.rng, o.plan.group.Except(o.members...)...)
	o.split(spare)
	if !o.insist(toggle(o.members, spare), changeTime) {
		return nil
	}
	o.awaitLogs(followers...)
	o.sleep(newsTime)
	return append(followers, spare)
}

// removeHalfway asks the leader of two members to remove itself while it is cut off. The other cannot win without it.
func (o *operator) removeHalfway() []int {
	if leader, followers, ok := o.prepare(2); ok {
		o.split(leader.id)
		o.ask(leader, followers)
		o.sleep(newsTime)
	}
	return nil
}

// removeBehindABacklog is like removeHalfway, but the leader commits many earlier entries while its removal is in
// its log. So it takes a snapshot, from which it then restarts.
func (o *operator) removeBehindABacklog() []int {
	leader, followers, ok := o.prepare(2)
	if !ok {
		return nil
	}
	follower, end := o.nodes[followers[0]-1], o.network.logEnd+backlog
	leader.recordFault(fmt.Sprintf("gets %d writes at once", backlog))
	follower.pause(newsTime) // so that most of them travel in one message
	leader.sendWrites(backlog, func() {})
	o.wait(electionTime, func() bool { return o.network.acked[follower.id] >= end })

	for _, other := range o.otherNodes(leader) { // that acknowledgement still arrives
		o.sever(leader, other)
	}
	o.ask(leader, followers)
	o.sleep(newsTime)
	o.restart(leader)
	return nil
}

// undoAChange has a leader's change replaced by its successor's entries, and then lets it lead again.
func (o *operator) undoAChange() []int {
	first, followers, ok := o.prepare(3)
	if !ok {
		return nil
	}
	o.split(first.id)
	o.ask(first, without(o.members, followers[0]))
	if !o.wait(electionTime, func() bool { return o.network.leader != first }) {
		return nil
	}
	o.rejoin()
	o.demandWrite("all machines are running and the network has healed")
	o.awaitLogs(first.id)
	if o.ended || o.network.leader == first {
		return nil
	}

	first.recordFault("only its requests for votes arrive, until it leads")
	o.network.favourite = first
	o.restart(o.network.leader)
	o.wait(2*electionTime, func() bool { return o.network.leader == first })
	o.network.favourite = nil
	return nil
}
