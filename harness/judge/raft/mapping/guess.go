package mapping

import (
	"slices"
	"strings"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/util/lazyregexp"
)

// guess describes a field under the names that people give it.
type guess struct {
	begins       string            // the characters that its value may begin with
	like, unlike lazyregexp.Regexp // for its folded name; unlike may be nil
	plain        lazyregexp.Regexp // the folded names that leave no doubt
}

// The characters that begin the JSON of each type.
const (
	number  = "-0123456789"
	boolean = "tf"
)

var (
	anyName      = lazyregexp.New(``)
	termName     = lazyregexp.New(`term|epoch|view|round`)
	logTermName  = lazyregexp.New(`(prev|prefix|before|last|log|includ|snap|conflict|^x).*(term|epoch|view|round)`)
	positionName = lazyregexp.New(`prev|prefix|before|last|index|idx|len`)
	senderName   = lazyregexp.New(`candidate|leader|sender|from|who|node|src|source|^me$|^id$`)
	yesName      = lazyregexp.New(`^(is)?(ok|succe\w*|accept(ed)?|(vote)?grant(ed)?|voted?)$`)
)

// guesses holds a guess for each name in fields.
var guesses = map[string]guess{
	"Term":              {number, termName, logTermName, lazyregexp.New(`^(cur|curr|current|leader|candidate|follower|reply|my)?term$`)},
	"LastLogTerm":       {number, logTermName, nil, lazyregexp.New(`last(log|entry)?term$`)},
	"PrevLogTerm":       {number, logTermName, nil, lazyregexp.New(`pre(v|vious)?(log|entry)?term$`)},
	"LastIncludedTerm":  {number, logTermName, nil, lazyregexp.New(`(last|included?|snap|snapshot)(log|entry)?term$`)},
	"LastLogIndex":      {number, positionName, termName, lazyregexp.New(`last(log|entry)?(index|idx)$`)},
	"PrevLogIndex":      {number, positionName, termName, lazyregexp.New(`pre(v|vious)?(log|entry)?(index|idx)$`)},
	"LastIncludedIndex": {number, positionName, termName, lazyregexp.New(`(last|included?|snap|snapshot)(log|entry)?(index|idx)$`)},
	"LeaderCommit":      {number, lazyregexp.New(`commit`), termName, lazyregexp.New(`commit(t?ed)?(index|idx)?$`)},
	"Index":             {number, lazyregexp.New(`index|idx`), nil, lazyregexp.New(`^(log|entry|command|cmd)?(index|idx)$`)},
	"CandidateID":       {number + `"`, senderName, termName, anyName},
	"LeaderID":          {number, senderName, termName, anyName},
	"Entries":           {"[", anyName, nil, lazyregexp.New(`entr|log|record`)},
	"LastIncluded":      {"{", lazyregexp.New(`^last`), nil, lazyregexp.New(`^last(entry)?$`)},
	"Done":              {boolean, lazyregexp.New(`done|last|final|complete`), nil, lazyregexp.New(`^(is)?done$`)},
	"Success":           {boolean, lazyregexp.New(`succe|^(is)?ok|accept|ack|result|status`), nil, yesName},
	"VoteGranted":       {boolean, lazyregexp.New(`grant|vote|succe|^(is)?ok|accept|yes|result`), lazyregexp.New(`prevote`), yesName},
}

// isPlain reports whether a name that looks like f can mean nothing else. PrevIndex is plain for PrevLogIndex.
// NextIndex and LogLength are not, since they may be off by one.
func isPlain(f field, name string) bool {
	return guesses[f.name].plain().MatchString(raftwatch.FoldName(name))
}

// looksLike reports whether the store's field of that name may be f.
func looksLike(f field, name string, samples []sample) bool {
	g, folded := guesses[f.name], raftwatch.FoldName(name)
	isNamedAlike := g.like().MatchString(folded) && (g.unlike == nil || !g.unlike().MatchString(folded))
	isSender := f.name == "CandidateID" || f.name == "LeaderID"
	if !isSender || !hasType(samples, name, number) {
		return isNamedAlike && hasType(samples, name, g.begins)
	}
	_, namesSender := senderOffset(samples, name)
	severalSenders := slices.ContainsFunc(samples, func(s sample) bool { return s.from != samples[0].from })
	return namesSender && (isNamedAlike || severalSenders)
}

// hasType reports whether some sample has a value in that field which begins with one of the characters.
func hasType(samples []sample, name, begins string) bool {
	return slices.ContainsFunc(samples, func(s sample) bool {
		value := s.JSONObject[name]
		return len(value) > 0 && strings.IndexByte(begins, value[0]) >= 0
	})
}
