package membership

import (
	"fmt"
	"net/http"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
)

// This file holds the tests of task 2 in which a change is never committed. The leader that began it is
// deposed, and must then work with the follower that it had meant to drop.

// manyWrites is how many entries make the store of the pages take a snapshot, and some more.
const manyWrites = 120

// undoing names the three members of such a test.
type undoing struct {
	*changingGroup
	deposed, kept, dropped int
}

func (c *changingGroup) beginUndoing() undoing {
	deposed, followers := c.settle()
	return undoing{c, deposed, followers[0], followers[1]}
}

// askInVain cuts the leader off and asks it for the change, twice, as an operator would. Then its followers take over.
func (u undoing) askInVain() {
	expectNo200 := func(a testbed.Answer) {
		if a.Status == http.StatusOK {
			u.Fail("%s answered a change with 200, but replicated it to no other node. 200 must mean that the change is committed.", u.names(u.deposed))
		}
	}
	list := side(u.deposed, u.kept)
	u.Split(u.g, side(u.kept, u.dropped))
	expectNo200(u.beginChange(u.deposed, list))
	u.Suspect("The list is in the log since the first request, but it is not committed.", func() { expectNo200(u.attempt(u.deposed, list)) })
	u.serves(u.kept, u.dropped)
}

// repairLog lets the deposed leader hear from its successor.
func (u undoing) repairLog() {
	u.Split(u.g, side(u.deposed, u.kept))
	u.settle(u.deposed, u.kept)
	u.Note(u.names(u.deposed), "has the new leader's log in place of its change")
}

// expectUndone follows repairLog, and makes the deposed leader lead.
func (u undoing) expectUndone(hint string) {
	u.Split(u.g, side(u.deposed, u.dropped))
	u.Suspect(hint, func() { u.serves(u.deposed, u.dropped) })
}

// expectNextChange follows expectUndone.
func (u undoing) expectNextChange() {
	u.Suspect("The change that was truncated from the log is no longer in progress, and must not hold up the next.", func() {
		u.change(side(u.deposed, u.dropped), u.deposed, u.dropped)
	})
}

func changeUndone(s *testbed.Script) {
	c := start(s, 4, 3)
	c.addAndRemove() // so that the list before is not the first
	u := c.beginUndoing()
	u.askInVain()
	u.repairLog()
	u.expectUndone("When an entry with a list is truncated from the log, the previous list applies again.")
	u.expectNextChange()
}

func undoneBySnapshot(s *testbed.Script) {
	u := start(s, 3, 3).beginUndoing()
	u.askInVain()
	u.ForceSnapshotAmong(u.g, side(u.kept, u.dropped), "filler")
	u.catchUpBySnapshot(u.deposed, u.repairLog)
	u.expectUndone("A snapshot that replaces the log also replaces every list that was in it, even one at a higher index.")
	u.expectNextChange()
}

// undoneAfterSnapshot lets the leader commit many writes, and so take a snapshot, while a later change is in its log.
func undoneAfterSnapshot(s *testbed.Script) {
	u := start(s, 3, 3).beginUndoing()
	tap := u.g.Tap()
	if tap == nil {
		u.RecordUntested("the judge cannot read your nodes' messages, so it cannot let writes be committed and hold a later change back")
		return
	}
	_, term := tap.Leader()
	entriesMeet := func(fate wiretap.MessageFate) {
		tap.SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
			if len(m.Entries) == 0 {
				return wiretap.MessageFate{}
			}
			return fate
		})
	}
	entriesMeet(wiretap.MessageFate{Lose: true})
	testbed.AtOnce(manyWrites, func(i int) { u.Send(u.g, u.deposed, testbed.Put(fmt.Sprint("many-", i), "x"), 2*commitTime) })
	u.Note(u.names(u.deposed), "gets %d writes, and the messages that carry them are held up", manyWrites)
	release := make(chan struct{})
	entriesMeet(wiretap.MessageFate{Hold: release})
	u.Sleep(newsTime)
	entriesMeet(wiretap.MessageFate{Lose: true})
	u.beginChange(u.deposed, side(u.deposed, u.kept))
	uncut := u.g.DiskUse(u.deposed)
	close(release)
	hasShrunk := u.Within(electionTime, func() bool { return u.g.DiskUse(u.deposed) < uncut })
	switch {
	case tap.Term(u.deposed) != term:
		u.RecordUntested(u.names(u.deposed) + " was deposed too early to take a snapshot during the change")
	case !hasShrunk:
		u.RecordUntested(fmt.Sprintf("the files of %s did not shrink after %d writes, so it may have taken no snapshot during the change", u.names(u.deposed), manyWrites))
	default:
		u.Note(u.names(u.deposed), "commits those writes, but not the change, and takes a snapshot")
	}
	u.Sleep(newsTime) // the followers cut their logs at the same entry, so neither will have a later snapshot to send

	u.Split(u.g, side(u.kept, u.dropped))
	tap.SetPolicy(nil)
	u.serves(u.kept, u.dropped)
	if sent := lastSnapshotSent(tap, u.deposed, u.repairLog); sent != nil && sent.Last.Term > term {
		u.RecordUntested("the next leader sent " + u.names(u.deposed) + " a later snapshot, which replaced the one that it took during the change")
	}
	u.expectUndone("A snapshot must hold the list that counted at its last entry, and not a later one that may still be truncated from the log.")
}
