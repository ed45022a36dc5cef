package stages

import (
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
)

// This file chooses the tests for a Raft that was not written along the pages. They are those of stages
// 05 to 07, without what is only our habit: a node that serves on its own, large values, a limit on the
// size of DIR, snapshots and sessions.

// AnyRaft returns the tests for any Raft. They need Store.AnyRaft. Every other test relies on the first.
func AnyRaft() []Level {
	const wholeRaft = 7 // the stage that completes it
	rules := RulesUpTo(wholeRaft, 0)
	return []Level{
		{"one node", onCluster(messagesTest(), ifMessagesReadable(rules))},
		{"replication", onCluster(
			smallHelloTest(), oneMapTest(), allDieTest(), leaderBurnsTest(replaceByElection),
			followerReturnsTest(replaceByElection), onTheDisksTest(replaceByElection, false), farBehindTest(),
			ifMessagesReadable(crashPointsTest(wholeRaft)),
		)},
		{"failover", onCluster(
			leaderDiesTest(), splitTest(), leaderPausedTest(),
			forgottenVoteTest(), staleLogTest(), lateMessageTest(), figure8Test(), fiveNodesTest(),
			ifEndpointExists("/sessions", heldWritesTest()),
		)},
	}
}

// ifMessagesReadable skips s if an earlier test has found that the store's messages cannot be read.
func ifMessagesReadable(t Test) Test {
	return t.onlyIf(func(r *rig.Run) bool {
		isForeign := adapterOf(r).dialect.IsForeign()
		if isForeign {
			skipUnreadableMessages(r)
		}
		return !isForeign
	})
}

// smallHelloTest is hello without its large value, which a Raft that sends its whole tail with every
// heartbeat may not commit in time.
func smallHelloTest() Test {
	large := []string{"/kv/large", "/kv?prefix=large"}
	t := helloTest()
	t.Run = func(r *rig.Run) {
		runProbes(r, cause.HelloChecker, func(g *prober) []probe {
			return slices.DeleteFunc(g.protocolProbes(), func(p probe) bool { return slices.Contains(large, p.Path) })
		})
	}
	t.Traits.RunsAlone = true // its requests have no session, so an election in the middle cannot be retried
	return t
}

// writesPastCut is how many writes a store gets before the judge expects it to have cut its log.
const writesPastCut = 256

// farBehindTest is long-gone with small values and without a limit on the disk.
func farBehindTest() Test {
	const workers = 8
	t := longGoneTest(replaceByElection)
	t.Checkers = catchUpCheckers()
	t.Run = func(r *rig.Run) {
		missed := watchForMessage(r.Cluster(), func(m *raftwatch.Call, _ raftwatch.Reply) bool { return m.Kind == raftwatch.InstallSnapshot })
		catchUpAfterCut(r, replaceByElection, func() {
			draw(r)
			r.Load("warm-up", workers, overwriteKeys(writesPastCut/workers, 0))
		}, nil)
		recordUntestedIfUnreadable(r.Cluster(), "a snapshot was sent")
		if missed() {
			recordUntested(r, fmt.Sprintf("no snapshot was sent to a follower that had missed %d writes", writesPastCut))
		}
	}
	return t
}

const messagesName = "messages"

func messagesTest() Test {
	return Test{
		Name: messagesName,
		Asks: "Can the judge parse the messages between your nodes?",
		Kind: Standalone, Run: inferMap, Checkers: []check.Checker{check.Witness(messagesName)},
		Traits: guide.Traits{Prerequisite: true, RunsAlone: true},
	}
}

// inferMap compares a cluster's messages with the map that the reader has given. The later tests use the map
// that fits, unless it is doubtful: then it is only proposed. inferMap checks no rule, because with a wrong map
// a right Raft would seem to break some.
func inferMap(r *rig.Run) {
	a := adapterOf(r)
	c := a.addCluster()
	sampler := wiretap.NewSampler(r.Ctx)
	linkThrough(c, sampler.Network)
	c.Start(c.Group.Except()...) // one after another, since nothing is known yet about how the store starts
	provokeEveryMessage(c)
	r.ExitIfAborted()

	found := sampler.Infer(a.Map)
	for _, text := range slices.Concat(found.Changes, found.Unreadable) {
		r.Rec.Event(history.Event{Kind: cause.MapRemark, Text: text})
	}
	if found.Doubtful {
		r.Rec.Event(history.Event{Kind: cause.MapProposal, Text: found.Map.String()})
		r.Rec.Event(history.Event{Kind: history.Trouble, Text: "the messages need another map"})
		return
	}
	a.dialect.Map = found.Map // no other test runs yet
	if found.Unreadable != nil || sampler.HeardForeignProtocol() {
		a.dialect.SetForeign()
		skipUnreadableMessages(r)
		return
	}
	for _, kind := range found.Unseen {
		recordUntested(r, fmt.Sprintf("your nodes sent no %s", kind))
	}
	for _, path := range found.OtherPaths {
		recordUntested(r, fmt.Sprintf("your nodes also send POST %.40q, which the judge cannot read, and which nobody answers in rules", path))
	}
	r.Expect(messagesName, true, "they can be read")
}

// provokeEveryMessage has a follower miss many writes. Then the leader dies, so that there is an election between logs
// that are not empty, and the follower needs a snapshot. It gives up in silence: the other tests say what is wrong.
func provokeEveryMessage(c *rig.Cluster) {
	const writers = 8
	if !putAnywhere(c) {
		return
	}
	late, _ := c.Followers()
	c.Node(late).Kill()

	var written atomic.Int64
	deadline := time.Now().Add(2 * rig.OpTimeout)
	testbed.AtOnce(writers, func(int) {
		for written.Load() < writesPastCut && time.Now().Before(deadline) && putSample(c, c.Leader) {
			written.Add(1)
		}
	})

	c.Start(late)
	c.Kill()
	putAnywhere(c)
}

// putAnywhere asks one running node after another until one accepts a write, and makes that node c.Leader.
// It reports whether any did. Unlike AwaitLeader, it needs no more of the protocol than a plain PUT.
func putAnywhere(c *rig.Cluster) bool {
	err := c.R.Until("a node accepts a write", func() bool {
		for i, n := range c.Nodes {
			if !n.Process.Ended() && putSample(c, i+1) {
				c.Leader = i + 1
				return true
			}
		}
		return false
	})
	return err == nil
}

func putSample(c *rig.Cluster, i int) bool {
	return c.R.Curl(curl.Request{Method: http.MethodPut, Path: "/kv/seats", Body: "40"}, c.Node(i).Addr).OK()
}
