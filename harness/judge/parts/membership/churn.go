package membership

import (
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"zeyrho/harness/judge/parts/testbed"
)

// This file holds the test that searches. In each round, an operator makes a move and a fault strikes, just before
// the move or in the middle of it. Every run has all the moves and faults. The seed draws their order, their
// pairs, their nodes and their moments.

// round is one move and one fault.
type round struct {
	*changingGroup
	order  []int         // all machines, shuffled: the move and the fault take their nodes from it
	leader int           // the node that answered last before the round
	struck chan struct{} // closed once the fault has struck

	left []int // the nodes that the move has failed to add or remove; if any, the list may differ from members by one
}

// moves holds what the operator does. No list is more than one node away from c.members.
var moves = []func(*round){
	(*round).changeOne, (*round).changeTwo, (*round).changeAndUndo, (*round).removeLeader, (*round).removeLeaderAndUndo,
	(*round).shrinkToOne, (*round).growToAll, (*round).growToAll, (*round).overlap,
}

// faults holds what happens to the cluster meanwhile, one for each move. A split lasts until it gets in the operator's way.
var faults = []func(*round){
	(*round).splitAnywhere, (*round).splitAnywhere, (*round).cutOffLeader, (*round).cutOffFollower, (*round).flood, (*round).flood,
	(*round).restartOne, (*round).restartLeader, (*round).restartAll,
}

func churn(s *testbed.Script) {
	const roundsPerAudit, leastIncrements = 2, 20
	c := start(s, 5, 3)
	ctr, stopCounting := c.startCounting()
	defer stopCounting()

	faultOrder := c.Rand.Perm(len(faults))
	for i, move := range c.Rand.Perm(len(moves)) {
		c.play(moves[move], faults[faultOrder[i]])
		if (i+1)%roundsPerAudit == 0 {
			c.audit(fmt.Sprint("audit-", (i+1)/roundsPerAudit))
		}
	}
	c.Heal(c.g)
	c.serves(c.members...)
	stopCounting()

	c.checkRead(c.AskAmong(c.g, c.members, testbed.Get("count"), c.Limit()), ctr.highest, c.members...)
	if len(ctr.writers) < leastIncrements {
		c.Abandon("%d increments get through, and not %d", leastIncrements, len(ctr.writers))
	}
}

// shuffled returns nodes in an order that the seed draws.
func (c *changingGroup) shuffled(nodes []int) []int {
	nodes = slices.Clone(nodes)
	c.Rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	return nodes
}

// play plays a round. After it, c.members is the list that holds.
func (c *changingGroup) play(move, fault func(*round)) {
	const changeTime = 30 * time.Millisecond // about what a change takes if nothing is in its way
	r := &round{changingGroup: c, order: c.shuffled(c.g.All()), leader: c.LeaderAmong(c.g, c.g.Running()), struck: make(chan struct{})}
	moveIsFirst, delay := c.Rand.IntN(2) == 0, time.Duration(c.Rand.Int64N(int64(changeTime)))

	var operator sync.WaitGroup
	operator.Go(func() {
		if !moveIsFirst {
			<-r.struck
		}
		move(r)
	})
	r.strike(fault, delay)
	operator.Wait()
	if len(r.left) > 0 {
		r.finish()
	}
	c.Sleep(newsTime)
}

// finish heals the network, goes back to the last list that was acknowledged, and does what the move has left.
func (r *round) finish() {
	r.Heal(r.g)
	r.change(r.members)
	for _, node := range r.left {
		r.change(r.toggled(node))
	}
}

func (r *round) strike(fault func(*round), delay time.Duration) {
	defer close(r.struck) // a node that does not start ends this goroutine
	r.Sleep(delay)
	fault(r)
}

// audit splits off a bare majority of the members, which must serve, while all the other machines must not.
// key is one that has not been written yet.
func (c *changingGroup) audit(key string) {
	c.Heal(c.g)
	c.settle()
	drawn := slices.DeleteFunc(c.shuffled(c.g.All()), func(node int) bool { return !slices.Contains(c.members, node) })
	majority := drawn[:len(drawn)/2+1]
	others := c.g.Except(majority...)
	c.Split(c.g, majority, others)
	if c.Rand.IntN(2) == 0 { // so that they use the lists on their disks
		c.RestartNodes(c.g, majority...)
	}
	c.write(key, "x", majority...)
	c.servesNot(commitTime/4, others...)
	c.refuseStaleRead(key, others)
	c.Heal(c.g)
}

// refuseStaleRead fails if one of the nodes says that key is absent, although it has been written. It asks each of
// them, because the counter's clients reach a node that is not a member only by chance.
func (c *changingGroup) refuseStaleRead(key string, nodes []int) {
	testbed.AtOnce(len(nodes), func(i int) {
		if a := c.Send(c.g, nodes[i], testbed.Get(key), commitTime); a.IsDefinite() && !a.OK() {
			c.Fail("%s answered “get %s” with %s, but a write of that key had been acknowledged before that was asked.", c.names(nodes[i]), key, a)
		}
	})
}

// The moves.

func (r *round) changeOne() { r.toggle(r.order[0]) }

func (r *round) changeTwo() { r.toggle(r.order[0], r.order[1]) }

func (r *round) changeAndUndo() { r.toggle(r.order[0], r.order[0]) }

func (r *round) removeLeader() { r.toggle(r.leader) }

func (r *round) removeLeaderAndUndo() { r.toggle(r.leader, r.leader) }

func (r *round) shrinkToOne() { r.toggle(without(r.order, r.g.Except(r.members...)...)[1:]...) }

func (r *round) growToAll() { r.toggle(without(r.order, r.members...)...) }

// overlap has two operators ask for different changes at once, one of them at the leader. Whatever they are told,
// either list may be the later, so c.members stays as it is.
func (r *round) overlap() {
	var operators sync.WaitGroup
	for i, asked := range [][]int{side(r.leader), r.order} {
		q := r.request(r.toggled(r.order[i]))
		operators.Go(func() { r.AskAmong(r.g, asked, q, 2*commitTime) })
	}
	operators.Wait()
	r.left = r.order[:2] // a store that has put one off may still make it
}

// toggle adds or removes one node after another. If a change is not acknowledged, it goes on to the next all the
// same, which may meet another leader. After two such changes it gives up.
func (r *round) toggle(nodes ...int) {
	const mostFailures = 2
	for _, node := range nodes {
		list := r.toggled(node)
		if len(r.left) < mostFailures && r.AskAmong(r.g, r.g.All(), r.request(list), 2*commitTime).Status == http.StatusOK {
			r.members = list
		} else {
			r.left = append(r.left, node)
		}
	}
}

// toggled returns the members with node added or removed. The last member stays, and gets company instead.
func (r *round) toggled(node int) []int {
	switch {
	case !slices.Contains(r.members, node):
		return with(r.members, node)
	case len(r.members) == 1:
		return with(r.members, without(r.order, node)[0])
	}
	return without(r.members, node)
}

// request returns the request for a list. For a list of one, it first waits for the fault: in a store whose lists
// count once they are applied, the last member must hear of the commit.
func (r *round) request(list []int) testbed.Request {
	if len(list) == 1 {
		<-r.struck
	}
	return r.setMembers(list)
}

// The faults.

func (r *round) splitAnywhere() { r.Split(r.g, r.order[:2], r.order[2:]) }

// cutOffLeader leaves the leader only one machine, which a move is likely to add or remove.
func (r *round) cutOffLeader() {
	companion := without(r.order, r.leader)[0]
	r.Split(r.g, side(r.leader, companion), r.g.Except(r.leader, companion))
}

// cutOffFollower lets a node miss the changes, and perhaps learn of them from a snapshot.
func (r *round) cutOffFollower() {
	followers := without(r.order, r.leader)
	r.Split(r.g, r.g.Except(followers[len(followers)-1]))
}

// flood gives the leader enough writes for a snapshot.
func (r *round) flood() {
	const writers = 12
	r.Note(r.names(r.leader), "gets up to %d writes, enough for a snapshot", manyWrites)
	testbed.AtOnce(writers, func(writer int) {
		for i := range manyWrites / writers {
			if !r.Send(r.g, r.leader, testbed.Put(fmt.Sprint("flood-", writer), fmt.Sprint(i)), commitTime).OK() {
				return
			}
		}
	})
}

func (r *round) restartOne() { r.RestartNodes(r.g, r.order[0]) }

func (r *round) restartLeader() { r.RestartNodes(r.g, r.leader) }

func (r *round) restartAll() { r.RestartNodes(r.g, r.g.All()...) }
