package raftrules

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func compareAsText(a, b int) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) }

// halfIn returns the quorum of a node that is content with half of a cluster of that size.
func (n *raft) halfIn(size int) int {
	if len(n.followers)+1 == size {
		return size / 2
	}
	return n.quorum()
}

func commitsWithHalfOf(size int) func(*raft) {
	return commitIf(func(n *raft, index int) bool { return n.copies(index) >= n.halfIn(size) })
}

func winsWithHalfOf(size int) func(*raft) {
	return func(n *raft) {
		n.do.countVote = func() {
			n.votes++
			if n.votes == n.halfIn(size) {
				n.lead()
			}
		}
	}
}

// appliesWaitingEntriesAgain gives each key the snapshot's index as its version, plus the entries that were committed when it came.
func appliesWaitingEntriesAgain(n *raft) {
	waiting := 0
	n.do.install = func(snapshot entry) {
		waiting = n.commitIndex
		n.install(snapshot)
	}
	n.do.handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n.run(func() { w.Header().Set("ETag", fmt.Sprintf(`"%d"`, n.firstIndex()+waiting)) })
		n.ServeHTTP(w, r)
	})
}

// letOthersIn releases the lock for a while, as an await does.
func (n *raft) letOthersIn(d time.Duration) {
	<-n.lock
	defer n.acquire()
	wait(n.ctx, d)
}

func installsAfterAGap(n *raft) {
	n.do.install = func(snapshot entry) {
		n.letOthersIn(3 * latency) // a round trip takes two
		n.install(snapshot)
	}
}

// storesAfterAGap finds the entries that it lacks, lets others in, and only then passes them to write. A shorter
// message takes longer, so that it comes last.
func storesAfterAGap(write func(n *raft, missing []entry)) func(*raft) {
	return func(n *raft) {
		n.do.store = func(a appendArgs) {
			if i := slices.IndexFunc(a.Entries, func(e entry) bool { return !n.has(e.Index, e.Term) }); i >= 0 {
				n.letOthersIn(time.Millisecond / time.Duration(len(a.Entries)))
				write(n, a.Entries[i:])
			}
		}
	}
}

func TestAnOldReplyIsNotBlamedForACommitThatCameWithoutIt(t *testing.T) {
	t.Parallel()
	result := askOne(t, "a reply from an earlier term does not count", func(n *raft) {
		n.do.lead = func() {
			n.lead()
			if n.term > 2*termJump { // it leads for the second time
				n.followers[0].matchIndex = 3
			}
		}
	})
	assert.Equal(t, Skipped, result.Verdict)
	assert.Contains(t, result.Observed, "forgets old acknowledgements")
}

func TestAVariantTurnsItsRulesLineRed(t *testing.T) {
	t.Parallel()
	results := askSome(t, Judge{Stage: 7}, commitsWithHalfOf(4), "one disk")
	assert.Contains(t, notKept(results)[0], "✗ 05.5 one disk is not enough (in a cluster of four)")
}

func TestEveryVariantCanBeAskedOfTheRightNode(t *testing.T) {
	t.Parallel()
	for _, r := range rules {
		if r.variants != nil {
			assert.Empty(t, notKept([]Result{askOne(t, r.name, unchanged)}))
		}
	}
}

// variantMistakes holds the mistakes that only a variant of their rule finds.
var variantMistakes = map[string][]mistake{
	"one disk is not enough": {
		{"one of two", "only half of the nodes have it", commitsWithHalfOf(2)},
		{"two of four", "only half of the nodes have it", commitsWithHalfOf(4)},
	},
	"a candidate needs a quorum, counted afresh in each term": {
		{"one of two", "leads term 1", winsWithHalfOf(2)},
		{"two of four", "the votes of only half of the nodes", winsWithHalfOf(4)},
	},
	"a follower keeps what it acknowledges": {
		{"entries are read in the order of their names", "acknowledged entry 11@", func(n *raft) {
			slices.SortFunc(n.disk.log, func(a, b entry) int { return compareAsText(a.Index, b.Index) })
			if last := n.disk.log[len(n.disk.log)-1].Index; last < len(n.disk.log) {
				n.disk.log = n.disk.log[:last+1]
			}
		}},
	},
	"a duplicate message is appended only once": {
		{"it appends after a gap", "at once, and claims to have an entry 3", storesAfterAGap(func(n *raft, missing []entry) {
			n.replaceFrom(n.lastIndex()+1, missing...)
		})},
		{"it truncates after a gap", "at once, and no longer has entry 2", storesAfterAGap(func(n *raft, missing []entry) {
			n.replaceFrom(missing[0].Index, missing...)
		})},
	},
	"a delayed snapshot does not truncate the log": {
		{"it installs after a gap", "was arriving, and no longer has it", installsAfterAGap},
		{"likewise, and its replies have hints", "was arriving, and no longer has it", both(withHints(startOfTerm), installsAfterAGap)},
	},
	"one vote per term": {
		{"it votes after a gap", "at once, and voted for both in term 100", voteIf(func(n *raft, a voteArgs) bool {
			n.letOthersIn(time.Millisecond)
			return n.isUpToDate(a)
		})},
	},
	"the leader counts only what it has sent": {
		{"the median is of text", "although no follower has that entry", commitIf(func(n *raft, index int) bool {
			ends := []int{n.lastIndex(), n.followers[0].matchIndex, n.followers[1].matchIndex}
			slices.SortFunc(ends, compareAsText)
			return index <= ends[1]
		})},
	},
	"a snapshot replaces the log and the store": {
		{"entries that waited are applied on top", "at version 199, but at version 100 after a restart", appliesWaitingEntriesAgain},
	},
	"the term survives a restart": {
		{"the last name wins", "had seen term 10, and accepted this AppendEntries of term 9, after a restart", func(n *raft) {
			n.do.saveVote = func() {
				if compareAsText(n.term, n.disk.term) >= 0 {
					n.saveVote()
				}
			}
		}},
	},
	"only a log that is up to date gets the vote": {
		{"terms are text", "voted for one that ends at 10@9", voteIf(func(n *raft, a voteArgs) bool {
			return cmp.Or(compareAsText(a.LastLogTerm, n.at(n.lastIndex()).Term), a.LastLogIndex-n.lastIndex()) >= 0
		})},
		{"indexes are text", "voted for one that ends at 9@10", voteIf(func(n *raft, a voteArgs) bool {
			return cmp.Or(a.LastLogTerm-n.at(n.lastIndex()).Term, compareAsText(a.LastLogIndex, n.lastIndex())) >= 0
		})},
	},
}
