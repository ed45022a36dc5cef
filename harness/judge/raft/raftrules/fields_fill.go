package raftrules

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/judge/raft/raftwatch"
)

// This file fills in the further fields of a played node's message, and keeps a ✗ from depending on a guess.

// form says how to fill in the further fields of one kind of message.
type form struct {
	fields      []field
	provisional bool // it rests on a single message, or on messages of another kind
}

func newReplyForm(seen []observation) form {
	f := form{fields: furtherFields(seen, knownInReplies, field.meaningInReplies)}
	f.provisional = !slices.ContainsFunc(seen, func(o observation) bool { return o.to != seen[0].to })
	return f
}

// varies reports whether the field of a request depends on its sender, receiver, term or serial number.
func (f form) varies(name string) bool {
	m := f.fields[slices.IndexFunc(f.fields, func(one field) bool { return one.name == name })].meaning
	other := situation{Term: 1, from: 1, to: 1, serial: 1}
	return m != nil && !bytes.Equal(m(situation{}), m(other))
}

// filledField is a further field as a played node has sent it.
type filledField struct {
	name    string
	value   json.RawMessage
	guessed bool
}

// fill returns the fields for a situation. One that is not understood keeps its value from sample.
func (f form) fill(s situation, sample jsonObject) (filled []filledField) {
	for _, one := range f.fields {
		value, m := one.example, one.meaning
		if m != nil {
			value = m(s)
		} else if sample[one.name] != nil {
			value = sample[one.name]
		}
		if value != nil {
			filled = append(filled, filledField{one.name, value, m == nil || f.provisional})
		}
	}
	return filled
}

// describeFields returns what a line of the transcript says about further fields.
func describeFields(filled []filledField) string {
	var texts []string
	for _, f := range filled {
		text := fmt.Sprintf("%.40s %.40s", f.name, f.value)
		if f.guessed {
			text += " as a guess"
		}
		texts = append(texts, text)
	}
	if texts == nil {
		return ""
	}
	return " (" + strings.Join(texts, ", ") + ")"
}

// replyKind tells apart the replies in which one field may mean different things.
type replyKind int

const (
	voteGranted replyKind = iota
	voteRefused
	voteOutdated // the request is of an earlier term
	heartbeatAccepted
	entriesAccepted
	snapshotAccepted
	logTooShort
	logConflicts
	leaderOutdated
)

// closestReply holds the kind that stands in for one which the store has not shown.
var closestReply = map[replyKind]replyKind{
	voteRefused: voteGranted, voteOutdated: voteGranted,
	entriesAccepted: heartbeatAccepted, snapshotAccepted: heartbeatAccepted,
	logConflicts: logTooShort, leaderOutdated: logTooShort,
}

func replyKindOf(s situation, r raftwatch.Reply) replyKind {
	switch {
	case !s.FromLeader() && r.Success:
		return voteGranted
	case !s.FromLeader() && r.Term > s.Term:
		return voteOutdated
	case !s.FromLeader():
		return voteRefused
	case r.Term > s.Term:
		return leaderOutdated
	case s.Kind == raftwatch.InstallSnapshot:
		return snapshotAccepted
	case r.Success && len(s.Entries) > 0:
		return entriesAccepted
	case r.Success:
		return heartbeatAccepted
	case s.Prev.Index > s.receiver.lastEntry().Index:
		return logTooShort
	}
	return logConflicts
}

func (d *dialect) replyForm(kind replyKind) form {
	d.mu.Lock()
	defer d.mu.Unlock()
	f, found := d.replyForms[kind]
	if closest, has := closestReply[kind]; has && !found {
		f = d.replyForms[closest]
		f.provisional = true
	}
	return f
}

// guesses is what the node has been told in one conversation that may not be true.
type guesses struct {
	names      []string
	mayMislead bool // they may make a right node say something wrong, and not just stall or end
}

// note adds the guessed fields. A sentence is meant for people, so no node acts on it.
func (g *guesses) note(filled []filledField, mayMislead bool) {
	for _, f := range filled {
		isSentence := f.value[0] == '"' && bytes.ContainsRune(f.value, ' ')
		if !f.guessed || isSentence {
			continue
		}
		g.mayMislead = g.mayMislead || mayMislead
		if name := fmt.Sprintf("%.40s", f.name); !slices.Contains(g.names, name) {
			g.names = append(g.names, name)
		}
	}
}

// cannotFillInReason begins the reason why a rule is skipped for a guess.
const cannotFillInReason = "the judge cannot work out what to send in "

func (g *guesses) reason() string {
	return cannotFillInReason + strings.Join(g.names, " and ") + ", and its guess may have misled your node"
}

// IsExcused reports whether the rule was skipped because a guess may be why its conversation went wrong.
func (r Result) IsExcused() bool {
	return r.Verdict == Skipped && strings.Contains(r.Observed, cannotFillInReason)
}

// excuseGuesses skips the rule if a guess may be why the conversation has gone wrong.
func (c *conversation) excuseGuesses() {
	if c.guessed.names == nil || c.teachesDialect {
		return
	}
	if c.lacksPrerequisite || c.verdict == Broken && (c.guessed.mayMislead || c.restsOnClock || c.failureUnrelated) {
		reason := c.guessed.reason()
		if c.verdict == Broken {
			reason += ", which " + c.observed
		}
		c.verdict, c.observed, c.symptom = Skipped, reason, symptom{}
		c.lacksPrerequisite, c.restsOnClock = false, false
	}
}
