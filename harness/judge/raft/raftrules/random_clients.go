package raftrules

import (
	"math/rand/v2"

	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/edgecase"
	"zeyrho/harness/util/slicesx"
)

// The moves in this file give the node clients, and decide what becomes of those that wait.

// drawForm returns a form that can take the place of a plain get or put. It must need no earlier answer, such as a session
// or a version, because here a node seldom commits. Any Raft needs to know only the plain forms in this test.
func (k *randomConversation) drawForm(rng *rand.Rand, plain requests.Form) requests.Form {
	fitting := slicesx.Filter(k.Forms, func(f requests.Form) bool { return f.IsRead() == plain.IsRead() && !f.InSession && !f.NeedsKey() })
	if k.AnyRaft || fitting == nil {
		return plain
	}
	return pick(rng, fitting)
}

// write gives the node a client's write, if it may lead. Few are large.
func (k *randomConversation) write(rng *rand.Rand) {
	if k.mayLead() {
		size := pick(rng, []int{0, 0, 0, 0, edgecase.AboveSector, edgecase.AboveSector, edgecase.AbovePage, edgecase.AboveBuffer})
		k.putOfSize(k.drawForm(rng, putForm), size)
		k.takeRequestsFor(2*pollInterval, hasEntries)
	}
}

// read asks the node for the key of an earlier write, whether or not it leads.
func (k *randomConversation) read(rng *rand.Rand) {
	if len(k.writes) > 0 {
		key := pick(rng, k.writes).key
		k.readAs(k.drawForm(rng, getForm), key)
	}
}

// strandClients gives a leader a write whose entry reaches one peer, and a read. No reply arrives, so both clients wait.
func (k *randomConversation) strandClients(rng *rand.Rand) {
	if !k.mayLead() {
		return
	}
	holder := pick(rng, k.peers)
	before := holder.lastEntry()
	k.putAs(k.drawForm(rng, putForm))
	k.takeRequestsFor(4*pollInterval, func(m *call) bool {
		return m.to == holder.id && hasEntries(m) && k.deliverToPeer(m) && holder.lastEntry() != before
	})
	k.read(rng)
	k.takeRequestsFor(pollInterval, hasEntries)
}

// depose lets a peer win behind the node's back. If a peer without the node's latest entries can, that one does. The
// node learns of it from a snapshot, or from entries that are not committed yet.
func (k *randomConversation) depose(rng *rand.Rand) {
	p := k.mostUpToDate()
	if !k.holdsElections || !k.canWinAlone(p) {
		return
	}
	for _, other := range k.peers {
		if other.lastEntry().Before(p.lastEntry()) && k.canWinAlone(other) {
			p = other
		}
	}
	if rng.IntN(3) == 0 && k.canReachSample(p) {
		k.deposeBySnapshot(p)
	} else {
		k.deposeByEntries(p)
	}
	k.takeRequestsFor(2*pollInterval, func(*call) bool { return false }) // for the answers to its clients
}

func (k *randomConversation) deposeByEntries(p *peer) {
	k.electAmongPeers(p, k.latestTerm()+1)
	prev := p.lastEntry().Index
	p.propose(2)
	k.deliverToNode(k.dispatchForLater(p, p.appendRequest(prev, p.lastEntry().Index)))
}

// canReachSample reports whether the log of p can still grow into one that ends as the store's snapshot does.
func (k *randomConversation) canReachSample(p *peer) bool {
	isBefore := k.Stage >= 6 && k.hasWholeSnapshot() && k.latestTerm() < k.snapshot.Last.Term && p.lastEntry().Index < k.snapshot.Last.Index
	return isBefore && k.reachesSnapshotCounters(p)
}

func (k *randomConversation) deposeBySnapshot(p *peer) {
	for _, w := range k.writes {
		w.beforeSample = true
	}
	k.baseSnapshot = &k.snapshot.Message
	k.electAmongPeers(p, k.baseSnapshot.Last.Term)
	p.propose(k.baseSnapshot.Last.Index - p.lastEntry().Index)
	k.replicateAmongPeers(p)
	k.deliverToNode(k.dispatchForLater(p, inTerm(p.term, *k.baseSnapshot)))
}
