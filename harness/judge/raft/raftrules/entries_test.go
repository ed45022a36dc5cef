package raftrules

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/history"
)

// withSerial makes a node give each entry the Serial that next returns, and end if it is sent any other.
func withSerial(next func(previous, e entry) int) func(*raft) {
	return func(n *raft) {
		n.do.propose = func(command entry, client chan int) {
			command.Index, command.Term = n.lastIndex()+1, n.term
			command.Serial = next(n.at(n.lastIndex()), command)
			n.propose(command, client)
		}
		store := n.do.store
		n.do.store = func(a appendArgs) {
			store(a)
			for i, e := range n.log[1:] {
				if e.Serial != next(n.log[i], e) {
					panic("no leader makes such an entry")
				}
			}
		}
	}
}

// withSerialNoOp is withNoOp for a node withSerial.
func withSerialNoOp(n *raft) {
	n.do.lead = func() {
		n.lead()
		n.do.propose(entry{}, make(chan int, 1))
	}
}

func countsCommands(previous, e entry) int {
	if e.Key == "" {
		return previous.Serial
	}
	return previous.Serial + 1
}

func TestANodeThatChecksItsEntriesBreaksNoRule(t *testing.T) {
	t.Parallel()
	results, err := askAll(t, 7, both(withSerial(countsCommands), withSerialNoOp))
	require.NoError(t, err)
	assert.Equal(t, []string{
		"– 07.8 an old term's entry is not committed by counting: your leader begins its term with an entry, so a follower never acknowledges only earlier ones",
	}, notKept(results))
}

func TestOnlyACounterIsRaised(t *testing.T) {
	t.Parallel()
	for name, next := range map[string]func(previous, e entry) int{
		"a second index": func(_, e entry) int { return e.Index + 1000 },
		"a kind":         func(_, e entry) int { return min(1, len(e.Key)) },
	} {
		t.Run(name, func(t *testing.T) {
			result := askOne(t, "compaction keeps uncommitted entries", both(withSerial(next), withSerialNoOp))
			assert.Equal(t, Kept, result.Verdict, result.Observed)
		})
	}
}

func TestTwoEntriesShowNoCounter(t *testing.T) {
	log := []json.RawMessage{[]byte(`{"Index":1,"Kind":0,"Seq":5}`), []byte(`{"Index":2,"Kind":1,"Seq":6}`), []byte(`{"Index":3,"Kind":1,"Seq":7}`)}
	assert.Empty(t, findCounters(log[:2]))
	assert.Equal(t, map[string]int{"Seq": 4}, findCounters(log))
}

func TestEntriesThatTheJudgeCannotMakeAreNotSent(t *testing.T) {
	t.Parallel()
	for name, checksum := range map[string]func(previous, e entry) int{
		"of the index": func(_, e entry) int { return e.Index * e.Index },
		"of the term":  func(_, e entry) int { return 7 * e.Term },
	} {
		t.Run(name, func(t *testing.T) {
			results := askSome(t, Judge{Stage: 7}, withSerial(checksum), "keeps what it acknowledges", "one disk")
			assert.Contains(t, notKept(results), "– 05.3 a follower keeps what it acknowledges: "+cannotCopyReason)
			assert.False(t, slices.ContainsFunc(results, isBroken), notKept(results))
		})
	}
}

func TestANodeWithACounterIsStillBlamedAndShownWhatItWasSent(t *testing.T) {
	t.Parallel()
	diesOfEntries := func(n *raft) { n.do.store = func(appendArgs) { panic("a bug") } }
	result := askOne(t, "a follower keeps what it acknowledges", both(withSerial(countsCommands), diesOfEntries))
	require.Equal(t, Broken, result.Verdict)
	for _, want := range []string{"(Serial 1", `"Serial":`} {
		assert.True(t, slices.ContainsFunc(result.Events, func(e history.Event) bool { return strings.Contains(e.Text, want) }), want)
	}
}

func TestAMessageWithEntriesIsNotMadeFromAHeartbeat(t *testing.T) {
	t.Parallel()
	result := askOne(t, "compaction keeps uncommitted entries", func(n *raft) {
		n.do.nextAppend = func(f *follower) appendArgs {
			a := n.nextAppend(f)
			a.HasData = len(a.Entries) > 0
			return a
		}
		n.do.store = func(a appendArgs) {
			if a.HasData {
				n.store(a)
			}
		}
	})
	assert.Equal(t, Kept, result.Verdict, result.Observed)
}
