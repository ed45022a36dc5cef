package raftrules

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/yours/raftwatch"
)

// scripts is the number of random conversations.
const scripts = 30

// sizes holds the sizes of their clusters. Most mistakes show soonest with three nodes.
var sizes = []int{3, 2, 3, 4, 3, 5}

// trial is a script and what came of it.
type trial struct {
	script // if a rule is broken for certain, its moves end with the one that showed it
	Result
	breach *raftwatch.Breach // nil unless a message has broken a rule
	seen   activity
}

func (s *session) drawScripts() (all []script) {
	for i := range scripts {
		rng := rand.New(rand.NewPCG(s.Seed, uint64(i)))
		all = append(all, drawScript(rng, sizes[i%len(sizes)]))
	}
	return all
}

// tryScripts holds a conversation for each script, side by side.
func (s *session) tryScripts(ctx context.Context, all []script) []trial {
	tried := make([]trial, len(all))
	var running sync.WaitGroup
	for i := range all {
		running.Go(func() { tried[i] = s.try(ctx, all[i]) })
	}
	running.Wait()
	return tried
}

func (s *session) try(ctx context.Context, one script) trial {
	id := 1
	if !s.elects && !one.leads {
		id = 2
	}
	c := s.newConversation(ctx)
	c.size = one.size
	k := newCluster(c, id)
	made := 0
	c.run(func(*conversation) {
		k.begin(one, id)
		for _, m := range one.moves {
			made++
			m.do(k, rand.New(rand.NewPCG(m.seed, 0)))
			k.takeQueued()
		}
		k.listen(4*pollInterval, func(*call) bool { return false })
	})
	c.close()

	if c.verdict == Broken && !c.restsOnClock {
		one.moves = one.moves[:made]
	}
	t := trial{script: one, Result: c.result(rule{}), breach: k.breach, seen: k.seen}
	t.Events = slices.DeleteFunc(t.Events, func(e history.Event) bool { return e.Kind == history.Message && e.Until == 0 })
	return t
}

// begin starts the node.
func (k *cluster) begin(one script, id int) {
	k.needs(k.replicates, "a leader that sends entries")
	k.needs(k.elects == k.terms(), "elections")
	if !k.elects && id != 1 {
		k.peer(1).match = map[int]int{}
	}
	hasLeader := k.elects || id != 1
	if one.snapshot && k.Stage >= 6 && hasLeader && len(k.peers) >= k.peers[0].quorum() {
		<-k.snapshotTaken
		if k.snapshot != nil && !k.snapshot.Partial {
			k.fillLogs(k.snapshot.Message)
		}
	}
	k.start(id)
}

// fillLogs has the peers commit the entries that the store's snapshot stands for. The snapshot is opaque,
// so it is the only one that they can send.
func (k *cluster) fillLogs(snapshot raftwatch.Message) {
	leader, followers := k.peers[0], k.peers[1:]
	if k.elects {
		m := leader.campaign(snapshot.Last.Term)
		for _, voter := range followers {
			k.exchangeBetween(leader, voter, m)
		}
	}
	leader.propose(snapshot.Last.Index)
	for range 2 { // the second time, they learn that it is committed
		for _, follower := range followers {
			k.exchangeBetween(leader, follower, leader.entries(0, snapshot.Last.Index))
		}
	}
	k.base = &snapshot
}

// randomLine returns the line for all random conversations.
func (s *session) randomLine(v Verdict, observed string) Result {
	name := fmt.Sprintf("%d random conversations, in clusters of two to five", scripts)
	return Result{Piece: fmt.Sprintf("%02d.*", min(s.Stage, 7)), Name: name, Verdict: v, Saw: observed}
}

// summarise returns the result of the random conversations. It cuts a failure down first.
func (s *session) summarise(tried []trial) Result {
	certain := slices.DeleteFunc(slices.Clone(tried), func(t trial) bool { return t.Verdict != Broken || t.Timed })
	if len(certain) > 0 {
		return s.failureLine(s.shrinkInTime(shortest(certain)))
	}

	var all activity
	for _, t := range tried {
		if t.Timed { // see Ask
			t = s.try(s.ctx, t.script)
		}
		switch t.Verdict {
		case Broken:
			return s.failureLine(s.shrinkInTime(t))
		case Skipped, Unknown:
			line := s.randomLine(t.Verdict, t.Saw)
			line.lacksPrerequisite = t.lacksPrerequisite
			return line
		}
		all.accepted = all.accepted || t.seen.accepted
		all.committed = all.committed || t.seen.committed
	}

	switch {
	case !all.accepted:
		return s.randomLine(Unknown, "your node accepted no entry in any of them")
	case !all.committed && s.repliesHaveExtraFields():
		return s.randomLine(Skipped, "your node never committed: "+cannotFillIn)
	case !all.committed:
		return s.randomLine(Unknown, "your node committed no entry in any of them")
	}
	return s.randomLine(Kept, "")
}

// failureLine returns the line for a trial that has failed.
func (s *session) failureLine(t trial) Result {
	line := s.randomLine(Broken, t.Saw)
	line.Events, line.Node, line.Timed = t.Events, t.Node, t.Timed
	line.Name = "a node keeps running and replying"
	if t.breach != nil {
		line.Piece, line.Name = t.breach.Piece, t.breach.Name
	}
	line.Name += fmt.Sprintf(" (in a random conversation of seed %d)", s.Seed)
	return line
}
