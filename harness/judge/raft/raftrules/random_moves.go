package raftrules

import (
	"math/rand/v2"
	"slices"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/util/slicesx"
)

// A move is something that right peers, a network or a machine could do. It makes its own choices, from
// a seed of its own, and does nothing if it is not possible. So any part of a script is a script too.
type move struct {
	do   action
	seed uint64
}

// script is all that a seed decides about one conversation.
type script struct {
	circumstances
	clusterSize        int
	nodeLeads          bool // where there are no elections: whether the node is number 1
	beginsWithSnapshot bool // whether the peers begin with the entries of the store's snapshot
	restartsEarly      bool // whether a move has its restart, instead of the ending: a start costs as much as all other moves
	moves              []move
}

// action is what a move does.
type action = func(*randomConversation, *rand.Rand)

// actionWeights gives the weight of each action.
var actionWeights = []struct {
	weight int
	do     action
}{
	{7, (*randomConversation).holdElection},
	{1, (*randomConversation).campaignAlone},
	{2, (*randomConversation).campaignAsLoneRival},
	{20, (*randomConversation).replicate},
	{12, (*randomConversation).deliverLate},
	{3, (*randomConversation).repeatRecentRequests},
	{8, (*randomConversation).answerOneRequest},
	{3, (*randomConversation).releaseOneReply},
	{2, (*randomConversation).loseOneMessage},
	{3, (*randomConversation).answerPromptly},
	{3, (*randomConversation).write},
	{1, (*randomConversation).read},
}

// electionOpenings lists how an election of the node may go: it wins, it beats a rival, it loses to one, or its
// requests are late.
var electionOpenings = [][]action{
	{(*randomConversation).awaitElection, (*randomConversation).answerPromptly, (*randomConversation).write, (*randomConversation).answerPromptly},
	{(*randomConversation).awaitElection, (*randomConversation).campaignAsLoneRival, (*randomConversation).answerPromptly, (*randomConversation).repeatRecentRequests, (*randomConversation).write},
	{(*randomConversation).awaitElection, (*randomConversation).campaignAsRival, (*randomConversation).repeatRecentRequests},
	{(*randomConversation).awaitElection, (*randomConversation).holdElection, (*randomConversation).campaignAlone, (*randomConversation).answerPromptly, (*randomConversation).repeatRecentRequests, (*randomConversation).campaignAsRival},
}

// reignOpening is how one round of each script begins: the node has caught up, wins and commits. Then it is deposed
// while clients wait.
var reignOpening = []action{
	(*randomConversation).catchUp, (*randomConversation).awaitElection, (*randomConversation).answerEverything, (*randomConversation).write, (*randomConversation).answerEverything,
	(*randomConversation).strandClients, (*randomConversation).depose,
}

// drawScript returns a few rounds of moves. Each but the first begins with an election of the node,
// which is what takes time.
func drawScript(rng *rand.Rand, size int) script {
	const perRound = 20
	s := script{clusterSize: size, nodeLeads: rng.IntN(2) == 0, beginsWithSnapshot: rng.IntN(4) == 0}
	rounds := 5
	if s.beginsWithSnapshot { // it has to wait for the snapshot
		rounds = 3
	}

	var actions []action
	reign := 1 + rng.IntN(rounds-1)
	for round := range rounds {
		if round == reign {
			actions = append(actions, reignOpening...)
		} else if round > 0 {
			actions = append(actions, pick(rng, electionOpenings)...)
		}
		pool := drawActions(rng)
		for range perRound {
			actions = append(actions, pick(rng, pool))
		}
	}
	if s.restartsEarly = rng.IntN(3) == 0; s.restartsEarly {
		actions = slices.Insert(actions, rng.IntN(len(actions)), (*randomConversation).crashAndRestart, (*randomConversation).repeatRecentRequests)
	}
	if rng.IntN(4) == 0 {
		actions = slices.Insert(actions, rng.IntN(len(actions)), (*randomConversation).cutLog, (*randomConversation).repeatRecentRequests)
	}
	for _, do := range actions {
		s.moves = append(s.moves, move{do, rng.Uint64()})
	}
	s.circumstances = drawCircumstances(rng)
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

// removeRandom removes an element from a list that is not empty, and returns it.
func removeRandom[T any](rng *rand.Rand, from *[]T) T {
	i := rng.IntN(len(*from))
	one := (*from)[i]
	*from = slices.Delete(*from, i, i+1)
	return one
}

// drawOtherPeers returns each peer but p, with a chance of that many in four.
func (k *randomConversation) drawOtherPeers(rng *rand.Rand, p *peer, inFour int) []*peer {
	return slices.DeleteFunc(slices.Clone(k.peers), func(q *peer) bool { return rng.IntN(4) >= inFour || q == p })
}

// sendOrDelay sends the node a peer's request, which may also arrive later, or only then. It reports whether
// the node has refused it.
func (k *randomConversation) sendOrDelay(rng *rand.Rand, from *peer, m raftwatch.Message) (refused bool) {
	watched := k.dispatchForLater(from, m)
	return rng.IntN(5) > 0 && !k.deliverToNode(watched).Success
}

// dispatchForLater is like dispatch, for a request that may arrive at any time from now on.
func (k *randomConversation) dispatchForLater(from *peer, m raftwatch.Message) *raftwatch.Call {
	if k.AnyRaft { // see sendsWholeTails
		m.Commit = min(m.Commit, m.End().Index)
	}
	watched := k.dispatch(from, m)
	k.peerRequests = append(k.peerRequests, watched)
	return watched
}

// holdElection lets a peer's timer run out. Its term is close to the node's, because that is where the
// rules differ.
func (k *randomConversation) holdElection(rng *rand.Rand) { k.drawCampaign(rng, rng.IntN(3), 3) }

// campaignAsRival lets a peer campaign in the node's own term, if it can, and reach all other peers.
func (k *randomConversation) campaignAsRival(rng *rand.Rand) { k.drawCampaign(rng, 0, 4) }

// campaignAsLoneRival is like campaignAsRival, for a peer that reaches only the node.
func (k *randomConversation) campaignAsLoneRival(rng *rand.Rand) { k.drawCampaign(rng, 0, 0) }

// campaignAlone lets a peer that reaches only the node campaign in a later term.
func (k *randomConversation) campaignAlone(rng *rand.Rand) { k.drawCampaign(rng, 2, 0) }

// drawCampaign has a peer ask for votes, that many terms ahead of the node. It reaches inFour of four peers.
func (k *randomConversation) drawCampaign(rng *rand.Rand, ahead, inFour int) {
	if !k.holdsElections {
		return
	}
	p := pick(rng, k.peers)
	if rival := pick(rng, k.peers); p.lastEntry().Before(rival.lastEntry()) { // most elections should have a winner
		p = rival
	}
	m := k.campaignAmong(k.drawOtherPeers(rng, p, inFour), p, max(p.term+1, k.watch.Term(k.nodeID)+ahead))
	k.sendOrDelay(rng, p, m)
	if p.leads() {
		k.noteVictory(p)
		k.proposeAndReplicate(rng, p)
	}
}

// catchUp lets the best peer lead, and bring all others up to date, so that the node can win the next election.
func (k *randomConversation) catchUp(*rand.Rand) { k.commitEverywhere(1) }

// cutLog is like catchUp, with so many entries that the node takes a snapshot of its own.
func (k *randomConversation) cutLog(rng *rand.Rand) {
	if k.Stage >= 6 {
		k.commitEverywhere(entriesPastCut/2 + rng.IntN(3))
	}
}

// commitEverywhere lets the best peer lead, if it can, and commit that many entries without a fault.
func (k *randomConversation) commitEverywhere(entries int) {
	p := k.mostUpToDate()
	k.campaignEverywhere(p)
	if !p.leads() {
		return
	}

	p.propose(entries)
	k.replicateAmongPeers(p)
	if k.drawn.commitsLater {
		k.campaignEverywhere(p)
	}
	last := p.lastEntry().Index
	for prev := p.matchIndex[k.nodeID]; p.leads(); prev = min(last, prev+maxBatch) {
		m := p.appendRequest(prev, min(last, prev+maxBatch))
		if !k.deliverToNode(k.dispatchForLater(p, m)).Success || prev == last {
			return
		}
	}
}

// campaignEverywhere lets p campaign in the next term, and reach all nodes.
func (k *randomConversation) campaignEverywhere(p *peer) {
	if !k.holdsElections {
		return
	}
	m := k.campaignAmong(k.peersAfter(p), p, k.latestTerm()+1)
	k.deliverToNode(k.dispatchForLater(p, m))
	if p.leads() {
		k.noteVictory(p)
	}
}

// replicate lets a peer that believes it leads add entries and send some.
func (k *randomConversation) replicate(rng *rand.Rand) {
	leaders := slicesx.Filter(k.peers, (*peer).leads)
	if len(leaders) > 0 {
		k.proposeAndReplicate(rng, pick(rng, leaders))
	}
}

func (k *randomConversation) proposeAndReplicate(rng *rand.Rand, p *peer) {
	p.propose(rng.IntN(4))
	for _, follower := range k.drawOtherPeers(rng, p, 2) {
		if p.leads() {
			k.exchangeBetween(p, follower, p.appendRequest(0, p.lastEntry().Index))
		}
	}
	if !p.leads() {
		return
	}

	guess := max(0, p.lastEntry().Index-rng.IntN(5))
	if k.sendOrDelay(rng, p, k.drawAppend(rng, p, guess)) && p.leads() {
		k.sendOrDelay(rng, p, k.drawAppend(rng, p, p.matchIndex[k.nodeID]))
	}
}

// drawAppend returns a message of the leader p for a follower whose log may end at prev.
func (k *randomConversation) drawAppend(rng *rand.Rand, p *peer, prev int) raftwatch.Message {
	if k.baseSnapshot != nil && p.commitIndex >= k.baseSnapshot.Last.Index && (prev < k.baseSnapshot.Last.Index || rng.IntN(4) == 0) {
		return inTerm(p.term, *k.baseSnapshot)
	}
	last := min(p.lastEntry().Index, prev+maxBatch)
	if rng.IntN(3) == 0 {
		last = prev + rng.IntN(last-prev+1)
	}
	m := p.appendRequest(prev, last)
	if rng.IntN(2) == 0 { // it was made before the leader knew what is committed
		m.Commit = rng.IntN(m.Commit + 1)
	}
	return m
}

// deliverLate lets an earlier request of a peer arrive, for the first time or again. Most are recent.
func (k *randomConversation) deliverLate(rng *rand.Rand) {
	if len(k.peerRequests) > 0 {
		reach := min(len(k.peerRequests), pick(rng, []int{3, 3, 8, len(k.peerRequests)}))
		k.deliverToNode(pick(rng, k.peerRequests[len(k.peerRequests)-reach:]).Duplicate())
		k.probeAcknowledged()
	}
}

// repeatRecentRequests lets the last few requests of the peers arrive again, newest first.
func (k *randomConversation) repeatRecentRequests(*rand.Rand) {
	for _, late := range slices.Backward(k.peerRequests[max(0, len(k.peerRequests)-4):]) {
		k.deliverToNode(late.Duplicate())
	}
	k.probeAcknowledged()
}

// answerOneRequest lets a request of the node arrive. Its reply may be late.
func (k *randomConversation) answerOneRequest(rng *rand.Rand) {
	if len(k.pendingRequests) == 0 {
		return
	}
	m := removeRandom(rng, &k.pendingRequests)
	if !k.deliverToPeer(m) {
		return
	}
	k.heldReplies = append(k.heldReplies, m)
	if rng.IntN(2) == 0 {
		k.releaseOneReply(rng)
	}
}

// releaseOneReply lets a late reply arrive, and gives the node a moment for it.
func (k *randomConversation) releaseOneReply(rng *rand.Rand) {
	k.heldReplies = slices.DeleteFunc(k.heldReplies, func(m *call) bool { return !m.isAwaited() })
	if len(k.heldReplies) > 0 {
		removeRandom(rng, &k.heldReplies).answer()
		k.takeRequestsFor(pollInterval, func(*call) bool { return false })
	}
}

// loseOneMessage loses a request of the node, or the reply to one.
func (k *randomConversation) loseOneMessage(rng *rand.Rand) {
	if from := pick(rng, []*[]*call{&k.pendingRequests, &k.heldReplies}); len(*from) > 0 {
		removeRandom(rng, from).drop()
	}
}

// answerPromptly has some peers answer at once for a while, so that the node can win and commit.
func (k *randomConversation) answerPromptly(rng *rand.Rand) {
	k.answerFor(4*pollInterval, k.drawOtherPeers(rng, nil, 3))
}

// answerEverything is like answerPromptly, for all peers and for longer.
func (k *randomConversation) answerEverything(*rand.Rand) {
	for _, m := range k.heldReplies {
		m.answer()
	}
	k.heldReplies = nil
	k.answerFor(8*pollInterval, k.peers)
}

func (k *randomConversation) answerFor(long time.Duration, some []*peer) {
	isForSome := func(m *call) bool { return slices.Contains(some, k.peer(m.to)) }
	answerAll := func(*call) bool {
		for _, m := range slicesx.Filter(k.pendingRequests, isForSome) {
			m.answer()
		}
		k.pendingRequests = slices.DeleteFunc(k.pendingRequests, isForSome)
		return false
	}
	if len(k.pendingRequests) > 0 || k.mayLead() {
		answerAll(nil)
		k.takeRequestsFor(long, answerAll)
	}
}

// mayLead reports whether the node has led its latest term.
func (k *randomConversation) mayLead() bool {
	if !k.holdsElections {
		return k.nodeID == 1
	}
	leader, term := k.watch.Leader()
	return leader == k.nodeID && term == k.watch.Term(k.nodeID)
}

// crashAndRestart kills the node and starts it again.
func (k *randomConversation) crashAndRestart(*rand.Rand) {
	k.node.Kill()
	k.takeQueued()
	k.restartNode(k.nodeID)
}

// awaitElection waits for the node's timer to run out. A leader has none.
func (k *randomConversation) awaitElection(*rand.Rand) {
	if !k.holdsElections || k.mayLead() {
		return
	}
	before := k.watch.Term(k.nodeID)
	k.takeRequestsFor(max(time.Second, 2*k.electionTimeout), func(m *call) bool { return m.Term > before || k.mayLead() })
}
