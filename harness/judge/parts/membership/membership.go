// Package membership tests membership changes in a reader's cluster, for make judge-members.
//
// The tests demand outcomes, and never a way to reach them: a seat is sold once, and a majority of the
// members serves. So joint consensus, learners and lists that count once applied can all pass. Most tests
// only cut links and listen to clients. Those that steer single messages need the messages of the pages.
package membership

import "zeyrho/harness/judge/parts/testbed"

// Tests returns the tests of docs/from-scratch/members.md, in the order of its tasks.
func Tests() []testbed.Test {
	return []testbed.Test{
		{Task: 1, Name: "spare-disks", Run: spareDisks,
			Asks: "The leader is cut off with two spare machines: are their acknowledgements ignored?"},
		{Task: 1, Name: "spare-votes", Run: spareVotes,
			Asks: "A follower is cut off with two spare machines: are their votes ignored?"},
		{Task: 2, Name: "replace-one", Run: replaceOne,
			Asks: "A node dies for good: can a new machine take its place?"},
		{Task: 2, Name: "spare-ahead", Run: spareAhead,
			Asks: "A spare machine has heard of a later term than the leader: can it still be added?"},
		{Task: 2, Name: "new-quorum", Run: newQuorum,
			Asks: "A node is added, and another removed: is a quorum always a majority of the new list?"},
		{Task: 2, Name: "members-restart", Run: membersRestart, PowerFails: true,
			Asks: "Three members have become five, and all restart: do they remember that a quorum is three of five?"},
		{Task: 2, Name: "list-in-snapshot", Run: listInSnapshot,
			Asks: "A node learns of a change only from a snapshot: can it lead the new members?"},
		{Task: 2, Name: "change-undone", Run: changeUndone,
			Asks: "A deposed leader's change is truncated from its log: does it go back to the previous list?"},
		{Task: 2, Name: "undone-by-snapshot", Run: undoneBySnapshot,
			Asks: "A deposed leader's log is replaced by a snapshot: is its change gone too?"},
		{Task: 2, Name: "undone-after-snapshot", Run: undoneAfterSnapshot,
			Asks: "A leader takes a snapshot during a change, and is deposed: can that change still be undone?"},
		{Task: 2, Name: "stranger-asks", Run: strangerAsks,
			Asks: "A node has missed some changes, and a member that it has never heard of needs its vote: is there a leader?"},
		{Task: 2, Name: "newcomer-votes", Run: newcomerVotes,
			Asks: "A new member is needed for a quorum before it knows that it is one: is there a leader?"},
		{Task: 2, Name: "bad-lists", Run: badLists,
			Asks: "An operator mistypes a list: is it refused, and does the store stay available?"},
		{Task: 3, Name: "two-at-once", Run: twoAtOnce,
			Asks: "A leader that is cut off is asked to change two nodes at once: is the last seat sold once?"},
		{Task: 3, Name: "one-at-a-time", Run: oneAtATime,
			Asks: "A leader that is cut off is asked for two changes in a row: is the last seat sold once?"},
		{Task: 4, Name: "no-show", Run: noShow,
			Asks: "An operator adds a machine that is not there, and then a member dies: does the store stay available?"},
		{Task: 4, Name: "slow-newcomer", Run: slowNewcomer,
			Asks: "An operator adds a machine that is far behind, and then a member dies: does the store stay available?"},
		{Task: 4, Name: "wrong-node", Run: wrongNode,
			Asks: "One node is dead, and an operator removes a healthy one: does the store stay available?"},
		{Task: 5, Name: "leader-leaves", Run: leaderLeaves,
			Asks: "The leader is asked to remove itself: can it be switched off once it has acknowledged that?"},
		{Task: 5, Name: "half-removed", Run: halfRemoved,
			Asks: "Only the leader has the entry that removes it, and it restarts: is there a leader again?"},
		{Task: 5, Name: "own-vote", Run: ownVote,
			Asks: "A node becomes a candidate while it is being removed: is its own vote ignored?"},
		{Task: 5, Name: "removed-returns", Run: removedReturns,
			Asks: "A node was removed while it was cut off, and comes back: do the others keep their leader?"},
		{Task: 5, Name: "down-to-one", Run: downToOne,
			Asks: "Three members become one, and then three again: does the store keep working throughout?"},
		{Task: 6, Name: "own-term", Run: ownTerm,
			Asks: "Two leaders in a row each remove another node: is the last seat sold once?"},
		{Task: 6, Name: "replace-all", Run: replaceAll, PowerFails: true, TakesLong: true,
			Asks: "All three machines are replaced, and the old ones come back: is there one store, with all its data?"},
		{Task: 6, Name: "churn", Run: churn, PowerFails: true, TakesLong: true,
			Asks: "Clients increment a counter while members, links and processes change at random: is every number given out once?"},
	}
}
