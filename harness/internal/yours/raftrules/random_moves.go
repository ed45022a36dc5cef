package raftrules

import (
	"math/rand/v2"
	"slices"
	"time"

	"zeyrho/harness/internal/yours/raftwatch"
)

// A move is something that right peers, a network or a machine could do. It makes its own choices, from
// a seed of its own, and does nothing if it is not possible. So any part of a script is a script too.
type move struct {
	do   action
	seed uint64
}

// script is all that a seed decides about one conversation.
type script struct {
	size     int
	leads    bool // where there are no elections: whether the node is number 1
	snapshot bool // whether the peers begin with the entries of the store's snapshot
	moves    []move
}

// action is what a move does.
type action = func(*cluster, *rand.Rand)

// actionWeights gives the weight of each action.
var actionWeights = []struct {
	weight int
	do     action
}{
	{7, (*cluster).holdElection},
	{1, (*cluster).campaignAlone},
	{2, (*cluster).rivalAlone},
	{20, (*cluster).replicate},
	{12, (*cluster).deliverLate},
	{3, (*cluster).repeatRecent},
	{8, (*cluster).answerOne},
	{3, (*cluster).releaseOne},
	{3, (*cluster).cooperate},
	{3, (*cluster).write},
}

// openings lists how an election of the node may go on: it wins, it beats a rival, it loses to one, or its
// requests are late.
var openings = [][]action{
	{(*cluster).cooperate, (*cluster).write, (*cluster).cooperate},
	{(*cluster).rivalAlone, (*cluster).cooperate, (*cluster).repeatRecent, (*cluster).write},
	{(*cluster).rival, (*cluster).repeatRecent},
	{(*cluster).holdElection, (*cluster).campaignAlone, (*cluster).cooperate, (*cluster).repeatRecent, (*cluster).rival},
}

// drawScript returns a few rounds of moves. Each but the first begins with an election of the node,
// which is what takes time.
func drawScript(rng *rand.Rand, size int) script {
	const perRound = 20
	s := script{size: size, leads: rng.IntN(2) == 0, snapshot: rng.IntN(4) == 0}
	rounds := 5
	if s.snapshot { // it has to wait for the snapshot
		rounds = 3
	}

	var actions []action
	for round := range rounds {
		if round > 0 {
			actions = append(actions, (*cluster).awaitElection)
			actions = append(actions, pick(rng, openings)...)
		}
		pool := drawActions(rng)
		for range perRound {
			actions = append(actions, pick(rng, pool))
		}
	}
	if rng.IntN(2) == 0 { // no more than one, because a start costs as much as all other moves
		actions = slices.Insert(actions, rng.IntN(len(actions)), (*cluster).crash, (*cluster).repeatRecent)
	}
	for _, do := range actions {
		s.moves = append(s.moves, move{do, rng.Uint64()})
	}
	return s
}

// drawActions returns the actions of one round, each as often as it is likely. Their weights vary from round
// to round, because some mistakes show only if one kind of thing does not happen for a while.
func drawActions(rng *rand.Rand) (pool []action) {
	for _, m := range actionWeights {
		copies := max(1, m.weight*rng.IntN(3))
		pool = append(pool, slices.Repeat([]action{m.do}, copies)...)
	}
	return pool
}

func pick[T any](rng *rand.Rand, from []T) T { return from[rng.IntN(len(from))] }

// takeOne removes an element from a list that is not empty, and returns it.
func takeOne[T any](rng *rand.Rand, from *[]T) T {
	i := rng.IntN(len(*from))
	one := (*from)[i]
	*from = slices.Delete(*from, i, i+1)
	return one
}

// others returns each peer but p, with a chance of that many in four.
func (k *cluster) others(rng *rand.Rand, p *peer, inFour int) []*peer {
	return slices.DeleteFunc(slices.Clone(k.peers), func(q *peer) bool { return rng.IntN(4) >= inFour || q == p })
}

// sendOrDelay sends the node a peer's request, which may also arrive later, or only then. It reports whether
// the node has refused it.
func (k *cluster) sendOrDelay(rng *rand.Rand, from *peer, m raftwatch.Message) (refused bool) {
	watched := k.checker.Sent(from.id, k.id, m)
	k.check()
	k.sent = append(k.sent, watched)
	return rng.IntN(5) > 0 && !k.deliver(watched)
}

// holdElection lets a peer's timer run out. Its term is close to the node's, because that is where the
// rules differ.
func (k *cluster) holdElection(rng *rand.Rand) { k.campaign(rng, rng.IntN(3), 3) }

// rival lets a peer campaign in the node's own term, if it can, and reach all other peers.
func (k *cluster) rival(rng *rand.Rand) { k.campaign(rng, 0, 4) }

// rivalAlone is like rival, for a peer that reaches only the node.
func (k *cluster) rivalAlone(rng *rand.Rand) { k.campaign(rng, 0, 0) }

// campaignAlone lets a peer that reaches only the node campaign in a later term.
func (k *cluster) campaignAlone(rng *rand.Rand) { k.campaign(rng, 2, 0) }

// campaign has a peer ask for votes, that many terms ahead of the node. It reaches inFour of four peers.
func (k *cluster) campaign(rng *rand.Rand, ahead, inFour int) {
	if !k.elects {
		return
	}
	p := pick(rng, k.peers)
	if rival := pick(rng, k.peers); p.last().Before(rival.last()) { // most elections should have a winner
		p = rival
	}
	if p.leads() { // it has given up, for want of a quorum
		p.match = nil
	}
	k.checker.Restarted(p.id, false) // to the checker, that explains a timer that runs out at any moment
	m := p.campaign(max(p.term+1, k.checker.Term(k.id)+ahead))
	for _, voter := range k.others(rng, p, inFour) {
		k.exchangeBetween(p, voter, m)
	}
	k.sendOrDelay(rng, p, m)
	if p.leads() {
		k.replicateFrom(rng, p)
	}
}

// replicate lets a peer that believes it leads add entries and send some.
func (k *cluster) replicate(rng *rand.Rand) {
	leaders := slices.DeleteFunc(slices.Clone(k.peers), func(p *peer) bool { return !p.leads() })
	if len(leaders) > 0 {
		k.replicateFrom(rng, pick(rng, leaders))
	}
}

func (k *cluster) replicateFrom(rng *rand.Rand, p *peer) {
	p.propose(rng.IntN(4))
	for _, follower := range k.others(rng, p, 2) {
		if p.leads() {
			k.exchangeBetween(p, follower, p.entries(0, p.last().Index))
		}
	}
	if !p.leads() {
		return
	}

	guess := max(0, p.last().Index-rng.IntN(5))
	if k.sendOrDelay(rng, p, k.drawAppend(rng, p, guess)) && p.leads() {
		k.sendOrDelay(rng, p, k.drawAppend(rng, p, p.match[k.id]))
	}
}

// drawAppend returns a message of the leader p for a follower whose log may end at prev.
func (k *cluster) drawAppend(rng *rand.Rand, p *peer, prev int) raftwatch.Message {
	if k.base != nil && p.commit >= k.base.Last.Index && (prev < k.base.Last.Index || rng.IntN(4) == 0) {
		return inTerm(p.term, *k.base)
	}
	last := min(p.last().Index, prev+maxBatch)
	if rng.IntN(3) == 0 {
		last = prev + rng.IntN(last-prev+1)
	}
	m := p.entries(prev, last)
	if rng.IntN(2) == 0 { // it was made before the leader knew what is committed
		m.Commit = rng.IntN(m.Commit + 1)
	}
	return m
}

// deliverLate lets an earlier request of a peer arrive, for the first time or again. Most are recent.
func (k *cluster) deliverLate(rng *rand.Rand) {
	if len(k.sent) > 0 {
		reach := min(len(k.sent), pick(rng, []int{3, 3, 8, len(k.sent)}))
		k.deliver(pick(rng, k.sent[len(k.sent)-reach:]).Again())
		k.probeAcknowledged()
	}
}

// probeAcknowledged has each peer that leads ask whether the node still has what it has acknowledged. Without
// that, the next entries would cover up a loss.
func (k *cluster) probeAcknowledged() {
	for _, p := range k.peers {
		if p.leads() && p.match[k.id] > 0 {
			k.deliver(k.checker.Sent(p.id, k.id, inTerm(p.term, heartbeat(p.at(p.match[k.id]), 0))))
		}
	}
}

// repeatRecent lets the last few requests of the peers arrive again, newest first.
func (k *cluster) repeatRecent(*rand.Rand) {
	for _, late := range slices.Backward(k.sent[max(0, len(k.sent)-4):]) {
		k.deliver(late.Again())
	}
	k.probeAcknowledged()
}

// answerOne lets a request of the node arrive. Its reply may be late.
func (k *cluster) answerOne(rng *rand.Rand) {
	if len(k.pending) == 0 {
		return
	}
	x := takeOne(rng, &k.pending)
	if !k.answer(&x) {
		return
	}
	k.held = append(k.held, x)
	if rng.IntN(2) == 0 {
		k.releaseOne(rng)
	}
}

// releaseOne lets a late reply arrive, and gives the node a moment for it.
func (k *cluster) releaseOne(rng *rand.Rand) {
	k.held = slices.DeleteFunc(k.held, func(x exchange) bool { return !x.wire.awaited() })
	if len(k.held) > 0 {
		k.release(takeOne(rng, &k.held))
		k.listen(pollInterval, func(*call) bool { return false })
	}
}

// cooperate has some peers answer at once for a while, so that the node can win and commit.
func (k *cluster) cooperate(rng *rand.Rand) {
	some := k.others(rng, nil, 3)
	answerAll := func(*call) bool {
		var rest []exchange
		for _, x := range k.pending {
			if !slices.Contains(some, k.peer(x.wire.to)) {
				rest = append(rest, x)
			} else if k.answer(&x) {
				k.release(x)
			}
		}
		k.pending = rest
		return false
	}
	if len(k.pending) > 0 {
		answerAll(nil)
		k.listen(4*pollInterval, answerAll)
	}
}

// write gives the node a client's write, if it may lead.
func (k *cluster) write(*rand.Rand) {
	if k.mayLead() {
		k.put()
		k.listen(2*pollInterval, func(m *call) bool { return len(m.Entries) > 0 })
	}
}

// mayLead reports whether the node has led its latest term.
func (k *cluster) mayLead() bool {
	if !k.elects {
		return k.id == 1
	}
	leader, term := k.checker.Leader()
	return leader == k.id && term == k.checker.Term(k.id)
}

// crash kills the node and starts it again.
func (k *cluster) crash(*rand.Rand) {
	k.node.Kill()
	k.takeQueued()
	k.checker.Restarted(k.id, false)
	k.restart(k.id)
}

// awaitElection waits for the node's timer to run out. A leader has none.
func (k *cluster) awaitElection(*rand.Rand) {
	if !k.elects || k.mayLead() {
		return
	}
	before := k.checker.Term(k.id)
	k.listen(max(time.Second, 2*k.timeout), func(m *call) bool { return m.Term > before || k.mayLead() })
}
