package raftrules

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// atRestart lets a node do more when it starts with a log that is not empty.
func atRestart(wrong func(*raft)) func(*raft) {
	return func(n *raft) {
		n.do.start = func() {
			n.start()
			if n.lastIndex() > 0 {
				wrong(n)
			}
		}
	}
}

func TestTheEndingFindsWhatARuleIsNotAbout(t *testing.T) {
	t.Parallel()
	const withWrites = "two disks of three are enough"
	for _, c := range []struct {
		name, rule, task, observed string
		change                     func(*raft)
	}{
		{"a long entry ends the log", "a follower that lags gets every entry, large or small", "05.3", "says that its log ends at", atRestart(func(n *raft) {
			if i := slices.IndexFunc(n.log, func(e entry) bool { return len(e.Value) > 64*kibibyte }); i >= 0 {
				n.log = n.log[:i]
			}
		})},
		{"the term is forgotten", withWrites, "07.2", "before its restart", atRestart(func(n *raft) { n.term = 0 })},
		{"the vote is forgotten", "a later term clears votedFor", "07.3", "has already voted", func(n *raft) { n.disk.votedFor = 0 }},
		{"entries take the current term", "a candidate says where its log ends", "07.5", "there is no such entry", atRestart(func(n *raft) {
			n.log[len(n.log)-1].Term = n.term - n.term%termJump
		})},
		{"the log is not applied again", withWrites, "05.5", "a later GET does not find", atRestart(func(n *raft) { n.commitIndex = n.lastIndex() })},
		{"a value is damaged", withWrites, "07.6", "which nobody has written there", atRestart(func(n *raft) { n.log[1].Value += "?" })},
		{"it cannot read its log", withWrites, "07.*", "did not start", atRestart(func(*raft) { panic("bad log") })},
	} {
		t.Run(c.name, func(t *testing.T) {
			result := askOne(t, c.rule, c.change)
			require.Equal(t, Kept, result.Verdict, result.Observed)
			assert.Equal(t, Broken, result.ending.Verdict)
			assert.Equal(t, c.task, result.ending.Task)
			assert.Contains(t, result.ending.Observed, c.observed)
		})
	}
}

func TestALogIsCutInALaterTermThanItsEntries(t *testing.T) {
	t.Parallel()
	stampsTheCurrentTerm := func(n *raft) {
		n.do.compact = func() {
			n.compact()
			n.log[0].Term = n.term
		}
	}
	lines := notKept(askSome(t, Judge{Stage: 7}, stampsTheCurrentTerm, "keeps the term"))
	require.NotEmpty(t, lines)
	assert.Contains(t, lines[0], "✗ 07.5 a snapshot keeps the term of its last entry")
}

// keepClientsUntil makes a deposed leader keep its clients, and answer 503 once their entries have left its log.
func keepClientsUntil(replaced, covered bool) func(*raft) {
	return func(n *raft) {
		status := map[bool]int{true: http.StatusServiceUnavailable, false: http.StatusInternalServerError}
		n.do.releaseClients = func() {}
		n.do.store = func(a appendArgs) {
			i := slices.IndexFunc(a.Entries, func(e entry) bool { return !n.has(e.Index, e.Term) })
			for index, client := range n.waiting {
				if i >= 0 && index >= a.Entries[i].Index {
					n.answer(client, status[replaced])
					delete(n.waiting, index)
				}
			}
			n.store(a)
		}
		n.do.install = func(snapshot entry) {
			n.answerAll(status[covered])
			n.install(snapshot)
		}
	}
}

// refuseOnceAnotherIsCommitted is right: an entry can no longer be committed once another is, at its index.
func refuseOnceAnotherIsCommitted(n *raft) {
	termOf := map[chan int]int{}
	indexOf := map[chan int]int{}
	n.do.releaseClients = func() {}
	n.do.propose = func(command entry, client chan int) {
		termOf[client], indexOf[client] = n.term, n.lastIndex()+1
		if other := n.waiting[indexOf[client]]; other != nil && n.role == leading {
			n.answer(other, http.StatusInternalServerError)
		}
		n.propose(command, client)
	}
	n.do.answer = func(client chan int, status int) {
		if n.at(indexOf[client]).Term != termOf[client] {
			status = http.StatusServiceUnavailable
		}
		n.answer(client, status)
	}
}

func TestOnlyAnEntryThatCannotBeCommittedMayGet503(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change  func(*raft)
		verdict Verdict
	}{
		"it is replaced":             {keepClientsUntil(true, false), Broken},
		"a snapshot covers it":       {keepClientsUntil(false, true), Broken},
		"another entry is committed": {refuseOnceAnotherIsCommitted, Kept},
	} {
		t.Run(name, func(t *testing.T) {
			inSuite(t, 7, c.change, func(t *testing.T, s *suite) {
				_, err := s.learnDialect()
				require.NoError(t, err)
				s.askRule(s.ctx, rules[slices.IndexFunc(rules, func(r rule) bool { return r.takesSnapshot })])
				line := s.summariseTrialsBriefly(s.tryScripts(s.ctx, s.drawScripts()))
				assert.Equal(t, c.verdict, line.Verdict, line.Observed)
				assert.Equal(t, c.verdict == Broken, strings.Contains(line.Name, ruleRefused.Name), line.Name)
			})
		})
	}
}

func TestAValueIsFoundHoweverAnEntryHoldsIt(t *testing.T) {
	holds := func(entry any, mark string) bool {
		body := string(encodeJSON(entry))
		return slices.ContainsFunc(encodings(mark), func(form []byte) bool { return strings.Contains(body, string(form)) })
	}
	for _, key := range []string{"k", "ke", "key"} {
		value := markOf(12) + "..."
		command, _ := json.Marshal([]any{key, []byte(value)})
		for _, entry := range []any{value, []byte(key + value), command} {
			assert.True(t, holds(entry, markOf(12)), "%s", encodeJSON(entry))
			assert.False(t, holds(entry, markOf(1)) || holds(entry, markOf(2)) || holds(entry, markOf(112)), "%s", encodeJSON(entry))
		}
	}
}
