package raftrules

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/util/lazyregexp"
)

// This file finds out what a further field means: one that a store's messages have, and the pages' do not.
// A meaning must explain every value that the store's own nodes were seen to send. A name only breaks ties.

// situation is what a node knows as it writes a request or a reply.
type situation struct {
	raftwatch.Message            // the request
	from, to          int        // the request's sender and receiver
	serial            int        // for a request: how many the played nodes have sent, including it
	request           jsonObject // for a reply: the request as it was written
	receiver          peer       // for a reply: the receiver, once it has acted
}

// observation is a message that one of the store's nodes has written.
type observation struct {
	situation
	written jsonObject
}

// meaning returns the value of a field, or nil if the field is left out.
type meaning func(situation) json.RawMessage

// quantity is a number that a field may hold, give or take one.
type quantity struct {
	of    func(situation) int
	named lazyregexp.Regexp // the folded names that suggest it; may be nil
}

var (
	senderName   = lazyregexp.New(`^(candidate|leader|sender|from|src|source|node|server|me)?(id)?$`)
	receiverName = lazyregexp.New(`^(to|dst|dest|destination|target|receiver|follower|peer)(id)?$`)
	replierName  = lazyregexp.New(`^(voter|follower|peer|sender|from|src|source|node|server|me)?(id)?$`)
	termName     = lazyregexp.New(`term$`)
	matchName    = lazyregexp.New(`^(match|ack|last|next|index$)`)
	serialName   = lazyregexp.New(`seq|serial|nonce|uuid|(req|request|rpc|msg|message|call|trace|correlation)(id|no|num)`)
)

var requestQuantities = []quantity{
	{of: func(s situation) int { return s.from }, named: senderName},
	{of: func(s situation) int { return s.to }, named: receiverName},
	{of: func(s situation) int { return s.Term }, named: termName},
	{of: func(s situation) int { return len(s.Entries) }, named: lazyregexp.New(`count$`)},
	{of: func(s situation) int { return s.End().Index }},
}

var replyQuantities = []quantity{
	{of: func(s situation) int { return s.to }, named: replierName},
	{of: func(s situation) int { return s.from }},

	// Echoes of the request.
	{of: func(s situation) int { return s.Prev.Index }, named: lazyregexp.New(`^prev.*(index|idx)`)},
	{of: func(s situation) int { return s.End().Index }, named: matchName},
	{of: func(s situation) int { return len(s.Entries) }, named: lazyregexp.New(`count$|entries`)},
	{of: func(s situation) int { return s.Term }},
	{of: func(s situation) int { return s.Prev.Term }},
	{of: func(s situation) int { return s.End().Term }},
	{of: func(s situation) int { return s.Last.Index }},
	{of: func(s situation) int { return s.Last.Term }},

	// The receiver's state.
	{of: func(s situation) int { return s.receiver.term }},
	{of: func(s situation) int { return s.receiver.votedFor }},
	{of: func(s situation) int { return s.receiver.commitIndex }},
	{of: func(s situation) int { return s.receiver.lastEntry().Index }},
	{of: func(s situation) int { return s.receiver.lastEntry().Term }},

	// Hints about where to go back to.
	{of: func(s situation) int { return s.conflict().Term }},
	{of: func(s situation) int { return slices.Index(s.receiver.log, s.conflict().Term) }},
	{of: func(s situation) int { return s.lastPossibleMatch().Index }},
	{of: func(s situation) int { return s.lastPossibleMatch().Term }},
}

// conflict returns the receiver's entry at the index of Prev, or its last if its log is shorter.
func (s situation) conflict() raftwatch.Position {
	return s.receiver.entryAt(min(s.Prev.Index, s.receiver.lastEntry().Index))
}

// lastPossibleMatch returns etcd's hint: the receiver's last entry with neither a higher index nor a later term than Prev.
func (s situation) lastPossibleMatch() raftwatch.Position {
	e := s.conflict()
	for e.Index > 0 && e.Term > s.Prev.Term {
		e = s.receiver.entryAt(e.Index - 1)
	}
	return e
}

// field is all that has been seen of one further field, in one kind of message.
type field struct {
	name    string
	example json.RawMessage // its first value
	seen    []observation
	meaning meaning // nil if it is not understood
}

// The folded names of the fields that the judge knows without looking.
var (
	knownInRequests = []string{"term", "prevlogindex", "prevlogterm", "entries", "leadercommit", "lastlogindex", "lastlogterm"}
	knownInReplies  = []string{"term", "success", "votegranted"}
)

// furtherFields returns the fields that are not known, sorted by name.
func furtherFields(seen []observation, known []string, meaningOf func(field) meaning) (fields []field) {
	examples := jsonObject{}
	for _, o := range slices.Backward(seen) {
		maps.Copy(examples, o.written)
	}
	for _, name := range slices.Sorted(maps.Keys(examples)) {
		if !slices.Contains(known, raftwatch.FoldName(name)) {
			f := field{name: name, example: examples[name], seen: seen}
			f.meaning = meaningOf(f)
			fields = append(fields, f)
		}
	}
	return fields
}

func (f field) isNamed(pattern lazyregexp.Regexp) bool {
	return pattern != nil && pattern().MatchString(raftwatch.FoldName(f.name))
}

// meaningInRequests returns nil if nothing explains f.
func (f field) meaningInRequests() meaning {
	if f.isNamed(serialName) {
		return f.asSerial()
	}
	likely, others := f.asQuantities(requestQuantities)
	m := f.firstThatFits(likely, []meaning{f.constant}, others)
	if f.isNamed(senderName) { // only one sender has been seen, so its address would pass for a constant
		m = f.firstThatFits(likely, others)
	}
	if m == nil && f.neverRepeats() {
		return f.asSerial()
	}
	return m
}

// meaningInReplies returns nil if nothing explains f.
func (f field) meaningInReplies() meaning {
	likely, others := f.asQuantities(replyQuantities)
	for _, name := range slices.Sorted(maps.Keys(f.seen[0].request)) {
		echo := func(s situation) json.RawMessage { return s.request[name] }
		isTooLongForChance := len(f.example) > len("false")
		if name == f.name || f.isNamed(serialName) && serialName().MatchString(raftwatch.FoldName(name)) || isTooLongForChance {
			likely = append(likely, echo)
		} else {
			others = append(others, echo)
		}
	}
	return f.firstThatFits(likely, []meaning{f.constant}, others)
}

func (f field) firstThatFits(candidates ...[]meaning) meaning {
	for _, m := range slices.Concat(candidates...) {
		contradicts := func(o observation) bool {
			want, got := o.written[f.name], m(o.situation)
			isOmittedZero := want == nil && string(got) == "0"
			return !bytes.Equal(want, got) && !isOmittedZero
		}
		if !slices.ContainsFunc(f.seen, contradicts) {
			return m
		}
	}
	return nil
}

func (f field) constant(situation) json.RawMessage { return f.example }

var (
	numeral = lazyregexp.New(`^(-?\d+|"[^\d"]*\d+")$`) // a number, or a name such as "n2"
	integer = lazyregexp.New(`^-\d+|\d+`)              // the number in it
)

// asQuantities returns the meanings that f has if it holds one of the quantities. The likely ones are a better
// explanation than a constant, because of its name or because constants are small.
func (f field) asQuantities(all []quantity) (likely, others []meaning) {
	if !numeral().MatchString(string(f.example)) {
		return nil, nil
	}
	digits := integer().FindString(string(f.example))
	before, after, _ := strings.Cut(string(f.example), digits)
	offsets := []int{0, 1, -1}
	if f.isNamed(termName) {
		offsets = []int{0}
	}
	for _, q := range all {
		for _, offset := range offsets {
			m := func(s situation) json.RawMessage { return fmt.Appendf(nil, "%s%d%s", before, q.of(s)+offset, after) }
			if f.isNamed(q.named) || len(digits) > 1 && digits != "-1" {
				likely = append(likely, m)
			} else {
				others = append(others, m)
			}
		}
	}
	return likely, others
}

// neverRepeats reports whether f changes, and no receiver has got the same value twice.
func (f field) neverRepeats() bool {
	values := map[string]bool{}
	for _, o := range f.seen {
		values[fmt.Sprint(o.to, o.written[f.name])] = true
	}
	changes := f.firstThatFits([]meaning{f.constant}) == nil
	return changes && len(values) == len(f.seen)
}

// hexadecimalEnd matches the last digits of an identifier such as a UUID.
var hexadecimalEnd = lazyregexp.New(`[0-9a-fA-F]{6}"$`)

// asSerial returns a meaning that gives each request a value of its own, or nil if f has no room for that.
func (f field) asSerial() meaning {
	if first, err := strconv.Atoi(string(f.example)); err == nil {
		return func(s situation) json.RawMessage { return encodeJSON(first + s.serial) }
	}
	if !hexadecimalEnd().MatchString(string(f.example)) {
		return nil
	}
	stem := f.example[:len(f.example)-len(`000000"`)]
	return func(s situation) json.RawMessage { return fmt.Appendf(nil, `%s%06d"`, stem, s.serial) }
}
