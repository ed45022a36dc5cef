// Package raftwatch checks the messages of a reader's running cluster against the rules of Raft.
//
// It knows the names that the pages from scratch give to messages and fields, and nothing about the
// program that sends them. Read turns a request into a Message. A Watch is told what happens to each
// message, checks figure 2 of the Raft paper, and writes both into a history.
package raftwatch

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Path begins the path of every message: POST /rpc/AppendEntries.
const Path = "/rpc/"

// Kind is the kind of a message.
type Kind string

// The kinds of message that the rules know. Any other kind passes unchecked.
const (
	RequestVote     Kind = "RequestVote"
	AppendEntries   Kind = "AppendEntries"
	InstallSnapshot Kind = "InstallSnapshot"
)

// PreVote is the kind of a RequestVote with a further field that is true. It binds nobody. The field
// may mean something else, so a candidate may still count the answer as a vote.
const PreVote Kind = "PreVote"

// Position names an entry of a log. Term is 0 if the message does not say.
type Position struct{ Index, Term int }

// String returns the position as 5@2, which is entry 5, of term 2.
func (p Position) String() string {
	if p.Term == 0 {
		return fmt.Sprint(p.Index)
	}
	return fmt.Sprintf("%d@%d", p.Index, p.Term)
}

// Compare orders the logs that end at p and at q, the less up to date first.
func (p Position) Compare(q Position) int {
	return cmp.Or(cmp.Compare(p.Term, q.Term), cmp.Compare(p.Index, q.Index))
}

// Before reports whether a log that ends at p is less up to date than a log that ends at q.
func (p Position) Before(q Position) bool { return p.Compare(q) < 0 }

// Message is a request from one node to another. Stages 05 and 06 have no terms, so theirs are 0.
type Message struct {
	Kind Kind
	Term int

	Last    Position   // RequestVote: where the candidate's log ends; InstallSnapshot: where the snapshot ends
	Prev    Position   // AppendEntries: the entry just before Entries
	Entries []Position // AppendEntries
	Commit  int        // AppendEntries: LeaderCommit
	LeftOut int        // AppendEntries: the first index that Entries skip, by their own numbers; 0 if none

	Partial bool // InstallSnapshot: further chunks follow
}

// FromLeader reports whether only a leader sends m.
func (m Message) FromLeader() bool { return m.Kind == AppendEntries || m.Kind == InstallSnapshot }

// IsRaft reports whether m is one of Raft's messages. Nothing is known about the meaning of any other, or
// of its reply.
func (m Message) IsRaft() bool { return m.FromLeader() || m.Kind == RequestVote || m.Kind == PreVote }

// End returns the last entry that a follower has once it has accepted m.
func (m Message) End() Position {
	switch {
	case m.Kind == InstallSnapshot:
		return m.Last
	case len(m.Entries) > 0:
		return m.Entries[len(m.Entries)-1]
	default:
		return m.Prev
	}
}

// String describes m.
func (m Message) String() string {
	var text string
	switch {
	case m.Kind == RequestVote:
		text = fmt.Sprintf("vote for me, my log ends at %v", m.Last)
	case m.Kind == PreVote:
		text = fmt.Sprintf("pre-vote for me, my log ends at %v", m.Last)
	case m.Kind == InstallSnapshot:
		text = fmt.Sprintf("snapshot up to %v", m.Last)
	case m.Kind != AppendEntries:
		return string(m.Kind)
	case len(m.Entries) == 0:
		text = fmt.Sprintf("heartbeat after %v, commit %d", m.Prev, m.Commit)
	case len(m.Entries) == 1:
		text = fmt.Sprintf("append %v after %v, commit %d", m.End(), m.Prev, m.Commit)
	default:
		text = fmt.Sprintf("append %v..%v after %v, commit %d", m.Entries[0], m.End(), m.Prev, m.Commit)
	}
	return text + inTerm(m.Term)
}

func inTerm(term int) string {
	if term == 0 {
		return ""
	}
	return fmt.Sprint(", term ", term)
}

// Reply is the answer to a message.
type Reply struct {
	Term    int
	Success bool

	// extraNumbers holds its further numbers, any of which may say how much of the log matches. A number below 1
	// says nothing: it is what a hint for refusals holds in an acknowledgement.
	extraNumbers []int
}

// MayStopShort reports whether r, which accepts m, may stand for fewer entries than m has. If a message begins below
// their commit index, some followers take none of it and reply with that index or the next. commit is the
// highest commit index that the follower may have.
func (r Reply) MayStopShort(m Message, commit int) bool {
	isCommitIndex := func(n int) bool { return m.Prev.Index <= n && n <= min(m.End().Index, commit+1) }
	return m.Kind == AppendEntries && m.Prev.Index < commit && slices.ContainsFunc(r.extraNumbers, isCommitIndex)
}

// Describe describes r as the answer to m.
func (r Reply) Describe(m Message) string {
	text, _ := r.classify(m)
	return text
}

// classify returns the text and the code of the event for r, the answer to m.
func (r Reply) classify(m Message) (text, code string) {
	switch term := inTerm(r.Term); {
	case !m.IsRaft():
		return "reply", Replied
	case m.Kind == RequestVote && r.Success:
		return "vote granted" + term, Granted
	case m.Kind == RequestVote:
		return "vote refused" + term, Denied
	case m.Kind == PreVote && r.Success:
		return "pre-vote granted" + term, PreGranted
	case m.Kind == PreVote:
		return "pre-vote refused" + term, Denied
	case r.Success:
		return "ack up to " + m.End().String() + term, Accepted
	default:
		return "refuse" + term, Rejected
	}
}

// Read reads the request that was sent to Path + name. Names match in any letter case, with or without
// underscores. A missing field is zero, and further fields are ignored. It returns an error if the
// message has a known name, but cannot be understood for certain.
func Read(name string, body []byte) (Message, error) {
	m := Message{Kind: Kind(fmt.Sprintf("%.40s", name))}
	for _, known := range []Kind{RequestVote, AppendEntries, InstallSnapshot, PreVote} {
		if FoldName(name) == FoldName(string(known)) {
			m.Kind = known
		}
	}
	if !m.IsRaft() {
		return m, nil
	}

	o := readObject(withoutLongStrings(body))
	m.Term = o.number("term")
	switch m.Kind {
	case AppendEntries:
		m.Prev = Position{o.index("prevlogindex"), o.number("prevlogterm")}
		m.Commit = o.number("leadercommit")
		m.Entries, m.LeftOut = o.entries(m.Prev.Index)
		o.rejectSimilarField("prev", "commit", "entr")
	case InstallSnapshot:
		m.Last = o.lastIncluded()
		m.Partial = string(o.fields["done"]) == "false"
	default:
		m.Last = Position{o.index("lastlogindex"), o.number("lastlogterm")}
		o.rejectSimilarField("last")
		if o.hasUntakenTrue() {
			m.Kind = PreVote
		}
	}
	if o.err != nil && m.Kind != PreVote {
		return m, fmt.Errorf("%s: %w", m.Kind, o.err)
	}
	return m, nil
}

// ReadReply reads the reply to m, under the same rules as Read. The paper's VoteGranted counts as Success.
// So does the paper's reply to a snapshot, which holds only a term, unless that term is later.
func (m Message) ReadReply(body []byte) (Reply, error) {
	o := readObject(body)
	r := Reply{Term: o.number("term")}
	var granted bool
	saysSuccess := o.take("success", &r.Success)
	saysGranted := o.take("votegranted", &granted)
	r.Success = r.Success || granted
	if m.Kind == InstallSnapshot && !saysSuccess {
		r.Success = r.Term <= m.Term
	}

	o.require(saysSuccess || saysGranted || !o.hasUntakenTrue(), "it has no field Success")
	for _, value := range o.fields {
		if n := 0; json.Unmarshal(value, &n) == nil && n > 0 {
			r.extraNumbers = append(r.extraNumbers, n)
		}
	}
	if o.err != nil {
		return r, fmt.Errorf("a reply: %w", o.err)
	}
	return r, nil
}

// FoldName returns the form in which names are compared.
func FoldName(name string) string {
	return strings.ReplaceAll(strings.ReplaceAll(strings.ToLower(name), "_", ""), "-", "")
}

// jsonObject is a JSON object from which fields are taken. It remembers the first mistake, so its caller
// has to check only once, at the end.
type jsonObject struct {
	fields map[string]json.RawMessage // those not taken yet, by their folded names
	err    error
}

func readObject(text []byte) *jsonObject {
	var spelt map[string]json.RawMessage
	if json.Unmarshal(text, &spelt) != nil {
		return &jsonObject{err: errors.New("it is not a JSON object")}
	}

	o := &jsonObject{fields: make(map[string]json.RawMessage, len(spelt))}
	for name, value := range spelt {
		o.fields[FoldName(name)] = value
	}
	return o
}

// withoutLongStrings returns a JSON text in which every long string is empty. Such strings are the store's data,
// which no rule looks at, and parsing them would cost the judge more time than it costs the store.
func withoutLongStrings(text []byte) (short []byte) {
	const longest = 256
	for {
		start := bytes.IndexByte(text, '"') + 1
		length := stringLength(text[start:])
		if start == 0 || length < 0 {
			return append(short, text...)
		}
		short = append(short, text[:start]...)
		if length <= longest {
			short = append(short, text[start:start+length]...)
		}
		short, text = append(short, '"'), text[start+length+1:]
	}
}

// stringLength returns the offset of the first quote in text that is not escaped, or -1.
func stringLength(text []byte) int {
	for from := 0; ; {
		i := bytes.IndexByte(text[from:], '"')
		if i < 0 {
			return -1
		}
		end := from + i
		backslashes := end - len(bytes.TrimRight(text[:end], `\`))
		if backslashes%2 == 0 {
			return end
		}
		from = end + 1
	}
}

// require notes a mistake unless ok is true.
func (o *jsonObject) require(ok bool, format string, args ...any) {
	if !ok && o.err == nil {
		o.err = fmt.Errorf(format, args...)
	}
}

// take reads a field into v, and reports whether there is such a field.
func (o *jsonObject) take(name string, v any) bool {
	value, has := o.fields[name]
	if !has {
		return false
	}
	delete(o.fields, name)
	o.require(json.Unmarshal(value, v) == nil, "its field %q has the wrong type: %.20s", name, value)
	return true
}

func (o *jsonObject) number(name string) (n int) {
	o.take(name, &n)
	return n
}

// index is like number, for the index of an entry.
func (o *jsonObject) index(name string) int {
	n := o.number(name)
	o.require(n >= 0, "its field %q is %d, but entries count from 1, and an empty log ends at 0", name, n)
	return n
}

// hasUntakenTrue reports whether a field that was not taken is true.
func (o *jsonObject) hasUntakenTrue() bool {
	for _, value := range o.fields {
		if string(value) == "true" {
			return true
		}
	}
	return false
}

// rejectSimilarField notes a mistake if a field that was not taken has one of these words in its name. It may be
// another name for a field that would otherwise count as zero.
func (o *jsonObject) rejectSimilarField(words ...string) {
	for _, name := range slices.Sorted(maps.Keys(o.fields)) {
		resembles := slices.ContainsFunc(words, func(word string) bool { return strings.Contains(name, word) })
		o.require(!resembles, "the standard format has no field %.40q", name)
	}
}

// entries returns the positions of the entries that follow index prev. An entry that is not an object
// has no term. An entry's own Index counts only if the first entry's fits.
func (o *jsonObject) entries(prev int) (all []Position, leftOut int) {
	var entries []struct{ Index, Term int }
	if text, has := o.fields["entries"]; has {
		delete(o.fields, "entries")
		_ = json.Unmarshal(text, &entries) // it skips whatever does not fit
		if len(entries) == 0 && text[0] != '[' && string(text) != "null" {
			o.err = errors.New("its Entries are not an array")
		}
	}

	all = make([]Position, len(entries))
	for i, e := range entries {
		all[i] = Position{prev + 1 + i, e.Term}
		if leftOut == 0 && entries[0].Index == prev+1 && e.Index > all[i].Index {
			leftOut = all[i].Index
		}
	}
	return all, leftOut
}

// lastIncluded returns where a snapshot ends, as the pages or the paper write it.
func (o *jsonObject) lastIncluded() Position {
	from, index, term := o, "lastincludedindex", "lastincludedterm"
	var entry json.RawMessage
	if o.take("lastincluded", &entry) {
		from, index, term = readObject(entry), "index", "term"
	}

	var p Position
	o.require(from.take(index, &p.Index), "it does not say at which index the snapshot ends")
	o.require(p.Index >= 0, "its snapshot ends at index %d, but entries count from 1", p.Index)
	p.Term = from.number(term)
	return p
}
