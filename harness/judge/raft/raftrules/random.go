package raftrules

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// randomScriptCount is the number of random conversations.
const randomScriptCount = 30

// clusterSizes holds the sizes of their clusters. Most mistakes show soonest with three nodes.
var clusterSizes = []int{3, 2, 3, 4, 3, 5}

// trial is a script and what came of it.
type trial struct {
	script // if a rule is broken for certain, its moves end with the one that showed it
	Result
	breach  *raftwatch.Breach // nil unless a message has broken a rule
	guessed guesses
}

func (s *suite) drawScripts() (all []script) {
	for i := range randomScriptCount {
		rng := rand.New(rand.NewPCG(s.Seed, uint64(i)))
		all = append(all, drawScript(rng, clusterSizes[i%len(clusterSizes)]))
	}
	return all
}

// tryScripts holds a conversation for each script, side by side.
func (s *suite) tryScripts(ctx context.Context, all []script) []trial {
	return slicesx.MapConcurrently(all, func(one script) trial { return s.tryScript(ctx, one) })
}

func (s *suite) tryScript(ctx context.Context, one script) trial {
	c := s.newConversation(ctx)
	c.clusterSize, c.drawn = one.clusterSize, one.circumstances
	id := c.followerID()
	if !s.holdsElections && one.nodeLeads {
		id = 1
	}
	k := newRandomConversation(c)
	made := 0
	c.run(func(*conversation) {
		k.startRandomNode(one, id)
		for _, m := range one.moves {
			made++
			m.do(k, rand.New(rand.NewPCG(m.seed, 0)))
			k.takeQueued()
			k.commitRefusedWrite()
		}
		k.takeRequestsFor(4*pollInterval, func(*call) bool { return false })
		k.finish(!one.restartsEarly)
	})
	c.close()

	result := c.result(rule{})
	if result.IsCertain() {
		one.moves = one.moves[:made]
	}
	t := trial{script: one, Result: result, breach: k.breach, guessed: k.guessed}
	t.Events = slices.DeleteFunc(t.Events, func(e history.Event) bool { return e.Kind == history.Message && e.Until == 0 })
	return t
}

// startRandomNode starts the node.
func (k *randomConversation) startRandomNode(one script, id int) {
	k.skipUnlessPrerequisite(k.replicates, "a leader that sends entries")
	k.skipUnlessPrerequisite(k.holdsElections == k.hasTerms(), "elections")
	k.claimNode()
	k.addPeers(id)
	if !k.holdsElections && id != 1 {
		k.electPeerIn(k.peer(1), 0)
	}
	hasLeader := k.holdsElections || id != 1
	if one.beginsWithSnapshot && k.Stage >= 6 && hasLeader && len(k.peers) >= k.firstPeer().quorum() && k.hasWholeSnapshot() {
		k.commitSnapshot(k.firstPeer())
		k.baseSnapshot = &k.snapshot.Message
	}
	k.startNode(id)
}

// randomResult returns the line for all random conversations.
func (s *suite) randomResult(v Verdict, observed string) Result {
	name := fmt.Sprintf("%d random conversations, in clusters of two to five", randomScriptCount)
	return Result{Task: s.allTasks(), Name: name, Verdict: v, Observed: observed}
}

// summariseTrialsBriefly is summariseTrials for a store that has broken a written rule. It holds no further conversation.
func (s *suite) summariseTrialsBriefly(tried []trial) Result {
	if certain := slicesx.Filter(tried, trial.IsCertain); len(certain) > 0 {
		t := shortestTrial(certain)
		line := s.failureResult(t)
		line.Task, line.Brief = s.allTasks(), t.Observed // the lines of the tasks that are done stay green
		if t.breach != nil {
			line.Brief, _, _ = strings.Cut(t.breach.Text, ". ")
		}
		return line
	}
	if !slices.ContainsFunc(tried, func(t trial) bool { return t.Verdict != Kept }) {
		if line := s.summariseTrials(tried); line.Verdict == Kept {
			return line
		}
	}
	return s.randomResult(Skipped, needsRulesAbove)
}

// repeatOpenTrials returns tried, with those that stayed open tried again alone, up to the first that is not kept.
func (s *suite) repeatOpenTrials(tried []trial) []trial {
	for i := range tried {
		if slices.ContainsFunc(tried, isBrokenTrial) {
			break
		}
		if tried[i].Verdict == Unknown {
			tried[i] = s.tryScript(s.ctx, tried[i].script)
		}
		if tried[i].Verdict != Kept {
			break
		}
	}
	return tried
}

func isBrokenTrial(t trial) bool { return isBroken(t.Result) }

// summariseTrials returns the result of the random conversations. It cuts a failure down first.
func (s *suite) summariseTrials(tried []trial) Result {
	if certain := slicesx.Filter(tried, trial.IsCertain); len(certain) > 0 {
		return s.failureResult(s.shrinkInTime(shortestTrial(certain)))
	}

	if late := slices.IndexFunc(tried, isBrokenTrial); late >= 0 {
		return s.failureResult(tried[late])
	}

	for _, t := range tried {
		if t.Verdict != Kept {
			line := s.randomResult(t.Verdict, t.Observed)
			line.lacksPrerequisite = t.lacksPrerequisite
			return line
		}
	}

	accepted := slices.ContainsFunc(tried, func(t trial) bool { return t.nodeActivity.accepted })
	committed := slices.ContainsFunc(tried, func(t trial) bool { return t.nodeActivity.committed })
	misled := slices.IndexFunc(tried, func(t trial) bool { return t.guessed.names != nil })
	switch {
	case (!accepted || !committed) && misled >= 0:
		return s.randomResult(Skipped, tried[misled].guessed.reason())
	case !accepted:
		return s.randomResult(Unknown, "your node accepted no entry in any of them")
	case !committed:
		return s.randomResult(Unknown, "your node committed no entry in any of them")
	}
	return s.randomResult(Kept, "")
}

// failureResult returns the line for a trial that has failed.
func (s *suite) failureResult(t trial) Result {
	line := s.randomResult(Broken, t.Observed)
	line.Events, line.Node, line.RestsOnClock = t.Events, t.Node, t.RestsOnClock
	line.symptom = t.symptom
	line.Name = "a node keeps running and replying"
	if t.breach != nil {
		line.Task, line.Name = t.breach.Task, t.breach.Name
	}
	line.Name += fmt.Sprintf(" (in a random conversation of seed %d)", s.Seed)
	return line
}
