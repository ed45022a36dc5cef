package membership

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/raft/raftwatch"
)

// A test that expects no answer cannot wait for ever. These times only decide whether a wrong store is
// caught: a right store passes however slow it is.
const (
	commitTime   = 400 * time.Millisecond  // for a leader to commit an entry
	electionTime = 2000 * time.Millisecond // for a side without a leader to elect one, and commit
)

// newsTime is how long followers get to hear of a commit.
const newsTime = 150 * time.Millisecond

// changingGroup is one group whose members change.
type changingGroup struct {
	*testbed.Script
	g       *testbed.Group
	members []int // the last list that was acknowledged
	seats   int   // how many have been put up for sale

	lastAsked   []int   // the last list that was asked for; nil if none was
	sides       [][]int // how the network is split; nil while it is whole
	lastSide    []int   // the side that has last served
	lastServers []int   // its nodes that were running then; nil if the network has changed since
}

// start starts some machines, of which the first are members. Those in down are left for later.
func start(s *testbed.Script, machines, members int, down ...int) *changingGroup {
	g := s.Start(testbed.Spec{Nodes: machines, Members: members, Down: down})[0]
	c := &changingGroup{Script: s, g: g, members: g.All()[:members]}
	s.Note("members", "are %s, of %d machines", listText(c.members), machines)
	s.AtEnd(c.lookAgain)
	return c
}

// Split leaves the links alone once the test has failed. A node that then met the other side might crash, and
// the judge would report the crash instead of its cause.
func (c *changingGroup) Split(g *testbed.Group, sides ...[]int) {
	if !c.Over() {
		c.Script.Split(g, sides...)
		c.sides, c.lastServers = sides, nil
	}
}

// Heal is like Split in that.
func (c *changingGroup) Heal(g *testbed.Group) {
	if !c.Over() {
		c.Script.Heal(g)
		c.sides, c.lastServers = nil, nil
	}
}

func with(nodes []int, more ...int) []int {
	return slices.Sorted(slices.Values(slices.Concat(nodes, more)))
}

func without(nodes []int, some ...int) []int {
	return slices.DeleteFunc(slices.Clone(nodes), func(node int) bool { return slices.Contains(some, node) })
}

func side(nodes ...int) []int { return with(nodes) }

func listText(nodes []int) string { return strings.ReplaceAll(fmt.Sprint(nodes), " ", ",") }

func (c *changingGroup) names(nodes ...int) string { return c.g.NameOf(with(nodes)...) }

// probe is a write that does no harm.
var probe = testbed.Put("probe", "x").Harmless()

// serves fails unless one of the nodes acknowledges a write. They must be a majority of the members.
func (c *changingGroup) serves(nodes ...int) {
	if slices.ContainsFunc(c.sides, func(side []int) bool { return slices.Equal(with(side), with(nodes)) }) {
		c.lastSide, c.lastServers = with(nodes), c.running(nodes)
	}
	a := c.AskAmong(c.g, nodes, probe, c.Limit())
	if !a.OK() {
		c.FailLate(c.Limit(), "A majority of the members %s is running and connected (%s), but has acknowledged no write.%s",
			listText(c.members), c.names(nodes...), c.describeLeader(nodes))
	}
	c.Omit(a.Line)
}

// describeLeader listens for a moment, in a test that is about to fail. It returns a sentence about the leader that
// some of the nodes follow, with a space before it, or "" if it sees none.
func (c *changingGroup) describeLeader(nodes []int) string {
	tap := c.g.Tap()
	if tap == nil {
		return ""
	}
	followed := testbed.WatchFor(tap, func(m *raftwatch.Call, reply raftwatch.Reply) bool {
		return m.FromLeader() && reply.Success && slices.Contains(nodes, m.To)
	})
	if !c.Within(commitTime, func() bool { return followed() != nil }) {
		return ""
	}

	leader := followed().From
	text := fmt.Sprintf(" %s still sends heartbeats, and is followed", c.names(leader))
	if c.lastAsked == nil || slices.Contains(c.lastAsked, leader) {
		return text + "."
	}
	return fmt.Sprintf("%s, although the last list that was asked for, %s, leaves it out. Once its removal is committed, a node must not lead.", text, listText(c.lastAsked))
}

// servesNot fails if one of the nodes acknowledges a write in time. They must be no majority of the members.
func (c *changingGroup) servesNot(limit time.Duration, nodes ...int) {
	a := c.AskAmong(c.g, nodes, probe, limit)
	if a.OK() {
		c.Fail("A write was acknowledged by %s alone, which is not a majority of the members %s. It is lost if the others elect a leader.", c.names(nodes...), listText(c.members))
	}
	c.Omit(a.Line)
}

// settle waits until the nodes have a leader, and have had time to hear what it has committed. It returns the
// leader and the other members among them. Without nodes, it asks all.
func (c *changingGroup) settle(nodes ...int) (leader int, followers []int) {
	if nodes == nil {
		nodes = c.g.All()
	}
	c.serves(nodes...)
	c.Sleep(newsTime)
	leader = c.LeaderAmong(c.g, nodes)
	if !slices.Contains(c.members, leader) { // the tests need a member, and this one is about to step down
		leader = c.members[0]
	}
	return leader, without(c.members, append(c.g.Except(nodes...), leader)...)
}

// setMembers returns the request for a change.
func (c *changingGroup) setMembers(list []int) testbed.Request {
	c.g.MembersMayChange()
	c.lastAsked = with(list)
	return testbed.Call("operator", "SetMembers", "set members "+listText(list), map[string][]int{"Members": list})
}

// change asks for a change that must succeed. Unless it is given some nodes to ask, it asks all. It writes first,
// because before task 6 a new leader commits nothing until a client comes.
func (c *changingGroup) change(list []int, nodes ...int) {
	if nodes == nil {
		nodes = c.g.All()
	}
	c.serves(nodes...)
	a := c.AskAmong(c.g, nodes, c.setMembers(list), electionTime)
	if a.Status == http.StatusOK {
		c.members = with(list)
		return
	}
	c.serves(nodes...) // there may have been an election
	c.changeWhileIdle(list, nodes...)
	c.Omit(a.Line) // only now is it clear that the first request did no harm
}

// changeWhileIdle is change without that write.
func (c *changingGroup) changeWhileIdle(list []int, nodes ...int) {
	switch a := c.AskAmong(c.g, nodes, c.setMembers(list), c.Limit()); {
	case a.Status == http.StatusOK:
		c.members = with(list)
	case a.IsDefinite():
		c.Fail("The change from %s to %s was answered with %s. It adds or removes at most one node, so it must succeed.", listText(c.members), listText(list), a)
	default:
		c.FailLate(c.Limit(), "The list %s was asked for again and again, and the last attempt got %s. Every node that it needs is running, so it must succeed.", listText(list), a)
	}
}

// attempt asks a node for a change that need not succeed.
func (c *changingGroup) attempt(node int, list []int) testbed.Answer {
	return c.AskAmong(c.g, side(node), c.setMembers(list), commitTime/2)
}

// newSeat returns a key that nobody has written.
func (c *changingGroup) newSeat() string {
	c.seats++
	return fmt.Sprint("seat-", c.seats)
}

// sell reports whether one of the nodes has sold the seat to the buyer in time.
func (c *changingGroup) sell(seat, buyer string, limit time.Duration, nodes ...int) bool {
	q := testbed.PutIf(seat, buyer, 0)
	q.Sender = buyer
	a := c.AskAmong(c.g, nodes, q, limit)
	if a.Status == http.StatusPreconditionFailed { // an earlier attempt may have got through
		return c.AskAmong(c.g, nodes, testbed.Get(seat), limit).Body == buyer
	}
	return a.OK()
}

// sellOnBothSides offers a seat on the leader's side of a partition, and then on the side of a majority.
func (c *changingGroup) sellOnBothSides(leaders, majority []int, hint string) {
	seat := c.newSeat()
	soldHere := c.sell(seat, "alice", commitTime, leaders...)
	c.serves(majority...)
	if c.sell(seat, "bob", c.Limit(), majority...) && soldHere {
		c.soldTwice(leaders, majority, hint)
	}
}

func (c *changingGroup) soldTwice(here, there []int, hint string) {
	c.Suspect(hint, func() {
		c.Fail("The seat was sold twice: to alice by %s, and to bob by %s. Any two quorums must have a node in common.", c.names(here...), c.names(there...))
	})
}

// write writes a key at one of the nodes, which must be a majority of the members.
func (c *changingGroup) write(key, value string, nodes ...int) {
	c.serves(nodes...)
	if a := c.AskAmong(c.g, nodes, testbed.Put(key, value), c.Limit()); !a.OK() {
		c.FailLate(c.Limit(), "%s are a majority of the members, and answered “put %s” with %s.", c.names(nodes...), key, a)
	}
}

// expect reads a key at one of the nodes, which must be a majority of the members.
func (c *changingGroup) expect(key, value string, nodes ...int) {
	c.serves(nodes...)
	switch a := c.AskAmong(c.g, nodes, testbed.Get(key), c.Limit()); {
	case !a.IsDefinite():
		c.FailLate(c.Limit(), "%s are a majority of the members, and answered “get %s” with %s.", c.names(nodes...), key, a)
	case !a.OK() || a.Body != value:
		c.Fail("“get %s” was answered with %s, but the value %s had been acknowledged.", key, a, testbed.Shown(value))
	}
}
