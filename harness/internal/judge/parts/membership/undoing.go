package membership

import (
	"fmt"
	"net/http"
	"sync"

	"zeyrho/harness/internal/judge/parts/testbed"
	"zeyrho/harness/internal/judge/raft/raftwatch"
	"zeyrho/harness/internal/judge/raft/wiretap"
)

// This file holds the tests of piece 2 in which a change is never committed. The leader that began it is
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

// askInVain asks the leader for the change, which cannot reach its followers. It asks twice, as an operator would.
func (u undoing) askInVain() {
	for _, hint := range []string{"", "The list is in the log since the first request, but it is not committed."} {
		if a := u.attempt(u.deposed, side(u.deposed, u.kept)); a.Status == http.StatusOK {
			u.Suspect(hint, func() {
				u.Fail("%s has got a change to nobody, and answered it with 200. That must mean that the change is committed.", u.names(u.deposed))
			})
		}
	}
}

// expectUndone repairs the deposed leader's log, and then makes it lead.
func (u undoing) expectUndone(hint string) {
	u.Split(u.g, side(u.deposed, u.kept))
	u.settle(u.deposed, u.kept)
	u.Note(u.names(u.deposed), "has the new leader's log in place of its change")
	u.Split(u.g, side(u.deposed, u.dropped))
	u.Suspect(hint, func() { u.serves(u.deposed, u.dropped) })
}

// expectNextChange follows expectUndone.
func (u undoing) expectNextChange() {
	u.Suspect("The change that was cut from the log is no longer under way, and must not hold up the next.", func() {
		u.change(side(u.deposed, u.dropped), u.deposed, u.dropped)
	})
}

func changeUndone(s *testbed.Script) {
	c := start(s, 4, 3)
	c.addAndRemove() // so that the list before is not the first
	u := c.beginUndoing()
	u.Split(u.g, side(u.kept, u.dropped))
	u.askInVain()
	u.serves(u.kept, u.dropped)
	u.expectUndone("When an entry with a list is cut from the log, the list before it counts again.")
	u.expectNextChange()
}

func undoneBySnapshot(s *testbed.Script) {
	u := start(s, 3, 3).beginUndoing()
	u.Split(u.g, side(u.kept, u.dropped))
	u.askInVain()
	u.serves(u.kept, u.dropped)
	u.writeMany(func(q testbed.Request) { u.Omit(u.AskAmong(u.g, side(u.kept, u.dropped), q, u.Limit()).Line) })
	u.Note(u.names(u.kept, u.dropped), "take a snapshot, after %d writes", manyWrites)
	u.expectUndone("A snapshot that replaces the log also replaces every list that was in it, even one at a higher index.")
	u.expectNextChange()
}

// writeMany calls send for many writes at once, each of its own key.
func (u undoing) writeMany(send func(testbed.Request)) {
	var all sync.WaitGroup
	for i := range manyWrites {
		all.Go(func() { send(testbed.Put(fmt.Sprint("many-", i), "x")) })
	}
	all.Wait()
}

// undoneAfterSnapshot lets the leader commit many writes, and so take a snapshot, while a later change is in its log.
func undoneAfterSnapshot(s *testbed.Script) {
	u := start(s, 3, 3).beginUndoing()
	tap := u.g.Tap()
	if tap == nil {
		u.RecordUntested("the judge cannot read your nodes' messages, so it cannot let writes be committed and hold a later change back")
		return
	}
	entriesMeet := func(fate wiretap.MessageFate) {
		tap.SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
			if len(m.Entries) == 0 {
				return wiretap.MessageFate{}
			}
			return fate
		})
	}
	entriesMeet(wiretap.MessageFate{Lose: true})
	u.writeMany(func(q testbed.Request) { u.Send(u.g, u.deposed, q, 2*commitTime) })
	u.Note(u.names(u.deposed), "gets %d writes, and the messages that carry them are held up", manyWrites)
	release := make(chan struct{})
	entriesMeet(wiretap.MessageFate{Hold: release})
	u.Sleep(newsTime)
	entriesMeet(wiretap.MessageFate{Lose: true})
	u.attempt(u.deposed, side(u.deposed, u.kept))
	close(release)
	u.Note(u.names(u.deposed), "commits those writes, but not the change, and takes a snapshot")
	u.Sleep(newsTime)

	u.Split(u.g, side(u.kept, u.dropped))
	tap.SetPolicy(nil)
	u.serves(u.kept, u.dropped)
	u.expectUndone("A snapshot must hold the list that counted at its last entry, and not a later one that may yet be cut from the log.")
}
