package wasmsim

import (
	"fmt"
	"slices"
	"time"
)

// Random requests hardly ever bring about two quorums without a node in common. The manoeuvres in this file try
// to. They demand nothing: a store may refuse any change or make it safely, and the usual checkers decide.

var manoeuvres = []func(*operator){
	(*operator).hideAChange,
	(*operator).leapWhileCutOff,
	(*operator).hurryWhileCutOff,
	(*operator).restartTheOldMajority,
	(*operator).overtakeARequest,
	(*operator).strandWithSpares,
	(*operator).leaveWhileCutOff,
}

const (
	// changeTime is how long the operator tries to get one change made.
	changeTime = time.Second
	// hearingTime is how long a leader gets to hear from every machine that it reaches.
	hearingTime = 120 * time.Millisecond
	// electionTime is how long it waits for a new leader.
	electionTime = 2 * time.Second
	// splitTime is enough for the side without a leader to elect one and take a write, as a rule.
	splitTime = 1300 * time.Millisecond
)

// runManoeuvres runs the simulation until the last manoeuvre of the plan is over.
func (o *operator) runManoeuvres() {
	o.sleep(time.Millisecond)
	if n := o.nodes[0]; n.process != nil { // a store without SetMembers should hear that first
		o.callSetMembers(n, []int{}, func(int) {})
	}
	for _, m := range o.plan.manoeuvres {
		o.sleep(max(0, m.at-o.now))
		if o.isInterrupted() {
			return
		}
		o.faultsInjected++
		o.rng = o.rngFor(fmt.Sprint("fault ", m.number))
		m.run(o)
		o.rejoin()
	}
}

// hideAChange stages the bug of 2015. Two leaders in a row each remove another of four members. The second gets
// the vote of a node that none of its entries then reach.
func (o *operator) hideAChange() {
	first, others, ok := o.prepare(4)
	if !ok {
		return
	}
	o.split(first.id)
	o.ask(first, without(o.members, others[0]))
	if !o.wait(electionTime, func() bool { return o.network.leader != first }) {
		return
	}
	second := o.network.leader
	voter := without(others[1:], second.id)[0] // it is on both new lists
	o.split(first.id, voter)
	o.sleep(hearingTime)
	o.ask(second, slices.Sorted(slices.Values(others)))
	o.writeEverywhereFor(splitTime + electionTime/4)
}

// leapWhileCutOff asks a leader in a minority for a list of which its side is a majority.
func (o *operator) leapWhileCutOff() {
	if leader, steps := o.cutOffLeader(); len(steps) > 0 {
		o.ask(leader, steps[len(steps)-1])
		o.writeEverywhereFor(splitTime)
	}
}

// hurryWhileCutOff is like leapWhileCutOff, but asks for one node at a time.
func (o *operator) hurryWhileCutOff() {
	leader, steps := o.cutOffLeader()
	for _, list := range steps {
		o.ask(leader, list)
		o.sleep(pick(o.rng, 0, 20*time.Millisecond))
	}
	o.writeEverywhereFor(splitTime)
}

// cutOffLeader leaves the leader with the spare machines and a minority. It returns the changes that would make
// that side a majority.
func (o *operator) cutOffLeader() (*node, [][]int) {
	leader, followers, ok := o.prepare(pick(o.rng, 3, 3, 5))
	if !ok {
		return nil, nil
	}
	side := o.plan.group.Except(followers[len(followers)/2-1:]...)
	o.split(side...)
	return leader, o.stepsTowards(side, leader)
}

// restartTheOldMajority changes the members until a former majority is none. Then it restarts on its own.
func (o *operator) restartTheOldMajority() {
	leader, followers, ok := o.prepare(len(o.members)) // a list that has held for a while is in the snapshots
	if !ok {
		return
	}
	old := append(followers, leader.id)[:len(o.members)/2+1]
	if !o.makeChanges(o.stepsTowards(o.plan.group.Except(old...), leader)) {
		return
	}
	if o.sleep(hearingTime); o.isInterrupted() { // the others learn that the last change is committed
		return
	}
	o.split(old...)
	for _, id := range old {
		n := o.nodes[id-1]
		n.cutPower("", n.drawSurvivingWrites(o.rng))
		n.start()
	}
	o.writeEverywhereFor(splitTime)
}

// overtakeARequest holds a request up if it takes a second lock. Other changes then put it out of date.
func (o *operator) overtakeARequest() {
	const held = 500 * time.Millisecond
	leader, followers, ok := o.prepare(3)
	if !ok {
		return
	}
	side := toggle(followers[:1], leader.id)
	if !o.job.NoGoroutineHolds {
		leader.startGoroutineHold(held, o.rng)
		leader.goroutineHold.betweenLocks = true
	}
	if r := o.ask(leader, side); r != nil {
		o.wait(5*time.Millisecond, func() bool { return len(r.process.inbox) == 0 })
	}
	leader.goroutineHold = goroutineHold{} // no further goroutine stops
	o.sleep(60 * time.Millisecond)

	if o.makeChanges(o.stepsTowards(o.plan.group.Except(side...), leader)) {
		o.split(side...)
		o.writeEverywhereFor(splitTime)
	}
}

// strandWithSpares cuts a follower off with the machines that are no members.
func (o *operator) strandWithSpares() {
	if _, followers, ok := o.prepare(3); ok {
		o.split(append(o.plan.group.Except(o.members...), followers[0])...)
		o.writeEverywhereFor(splitTime)
	}
}

// leaveWhileCutOff asks the leader to remove itself while it reaches only one follower.
func (o *operator) leaveWhileCutOff() {
	if leader, followers, ok := o.prepare(pick(o.rng, 3, 4)); ok {
		o.split(leader.id, followers[0])
		o.ask(leader, without(o.members, leader.id))
		o.writeEverywhereFor(splitTime)
	}
}

// prepare changes the members until there are that many. It returns their leader, and the others in a random order.
func (o *operator) prepare(size int) (leader *node, followers []int, ok bool) {
	if o.isUnsure() && !slices.ContainsFunc(o.possibleLists(), func(l []int) bool { return o.insist(l, changeTime) }) {
		return nil, nil, false
	}
	isLed := func() bool { return o.network.leader != nil && slices.Contains(o.members, o.network.leader.id) }
	for o.wait(electionTime, isLed) {
		leader = o.network.leader
		followers = o.shuffled(without(o.members, leader.id))
		if len(o.members) == size {
			o.sleep(hearingTime)
			return leader, followers, !o.isInterrupted() && slices.Equal(o.members, toggle(followers, leader.id))
		}
		choices := followers
		if len(o.members) < size {
			choices = o.shuffled(o.plan.group.Except(o.members...))
		}
		if !o.insist(toggle(o.members, choices[0]), changeTime) {
			break
		}
	}
	return nil, nil, false
}

// stepsTowards returns changes of one node each, after which side is a majority. The leader stays a member.
func (o *operator) stepsTowards(side []int, leader *node) (steps [][]int) {
	list := o.members
	for _, id := range o.shuffled(append(without(side, list...), without(list, side...)...)) {
		if id != leader.id && !isMajority(side, list) {
			list = toggle(list, id)
			steps = append(steps, list)
		}
	}
	return steps
}

// makeChanges reports whether each list in turn was acknowledged.
func (o *operator) makeChanges(lists [][]int) bool {
	return !slices.ContainsFunc(lists, func(list []int) bool { return !o.insist(list, changeTime) })
}

func (o *operator) shuffled(ids []int) []int {
	ids = slices.Clone(ids)
	o.rng.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids
}

// writeEverywhereFor gives every leader something to commit, whichever the clients have found.
func (o *operator) writeEverywhereFor(d time.Duration) {
	for end := o.now + d; o.now < end && !o.isInterrupted(); o.sleep(100 * time.Millisecond) {
		for _, n := range o.nodes {
			n.sendWrites(1, func() {})
		}
	}
}
