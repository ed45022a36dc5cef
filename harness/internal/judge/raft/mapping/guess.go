package mapping

import (
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/internal/judge/raft/raftwatch"
)

// guess describes a field under the names that people give it.
type guess struct {
	begins       string         // the characters that its value may begin with
	like, unlike *regexp.Regexp // for its folded name; unlike may be nil
	plain        *regexp.Regexp // the folded names that leave no doubt
}

// The characters that begin the JSON of each type.
const (
	number  = "-0123456789"
	boolean = "tf"
)

var (
	anyName      = regexp.MustCompile(``)
	termName     = regexp.MustCompile(`term|epoch|view|round`)
	logTermName  = regexp.MustCompile(`(prev|prefix|before|last|log|includ|snap|conflict|^x).*(term|epoch|view|round)`)
	positionName = regexp.MustCompile(`prev|prefix|before|last|index|idx|len`)
	senderName   = regexp.MustCompile(`candidate|leader|sender|from|who|node|src|source|^me$|^id$`)
	yesName      = regexp.MustCompile(`^(is)?(ok|succe\w*|accept(ed)?|(vote)?grant(ed)?|voted?)$`)
)

// guesses holds a guess for each name in fields.
var guesses = map[string]guess{
	"Term":              {number, termName, logTermName, regexp.MustCompile(`^(cur|curr|current|leader|candidate|follower|reply|my)?term$`)},
	"LastLogTerm":       {number, logTermName, nil, regexp.MustCompile(`last(log|entry)?term$`)},
	"PrevLogTerm":       {number, logTermName, nil, regexp.MustCompile(`pre(v|vious)?(log|entry)?term$`)},
	"LastIncludedTerm":  {number, logTermName, nil, regexp.MustCompile(`(last|included?|snap|snapshot)(log|entry)?term$`)},
	"LastLogIndex":      {number, positionName, termName, regexp.MustCompile(`last(log|entry)?(index|idx)$`)},
	"PrevLogIndex":      {number, positionName, termName, regexp.MustCompile(`pre(v|vious)?(log|entry)?(index|idx)$`)},
	"LastIncludedIndex": {number, positionName, termName, regexp.MustCompile(`(last|included?|snap|snapshot)(log|entry)?(index|idx)$`)},
	"LeaderCommit":      {number, regexp.MustCompile(`commit`), termName, regexp.MustCompile(`commit(t?ed)?(index|idx)?$`)},
	"Index":             {number, regexp.MustCompile(`index|idx`), nil, regexp.MustCompile(`^(log|entry|command|cmd)?(index|idx)$`)},
	"CandidateID":       {number + `"`, senderName, termName, anyName},
	"LeaderID":          {number, senderName, termName, anyName},
	"Entries":           {"[", anyName, nil, regexp.MustCompile(`entr|log|record`)},
	"LastIncluded":      {"{", regexp.MustCompile(`^last`), nil, regexp.MustCompile(`^last(entry)?$`)},
	"Done":              {boolean, regexp.MustCompile(`done|last|final|complete`), nil, regexp.MustCompile(`^(is)?done$`)},
	"Success":           {boolean, regexp.MustCompile(`succe|^(is)?ok|accept|ack|result|status`), nil, yesName},
	"VoteGranted":       {boolean, regexp.MustCompile(`grant|vote|succe|^(is)?ok|accept|yes|result`), regexp.MustCompile(`prevote`), yesName},
}

// isPlain reports whether a name that looks like f can mean nothing else. PrevIndex is plain for PrevLogIndex.
// NextIndex and LogLength are not, since they may be off by one.
func isPlain(f field, name string) bool {
	return guesses[f.name].plain.MatchString(raftwatch.FoldName(name))
}

// looksLike reports whether the store's field of that name may be f.
func looksLike(f field, name string, samples []sample) bool {
	g, folded := guesses[f.name], raftwatch.FoldName(name)
	isNamedAlike := g.like.MatchString(folded) && (g.unlike == nil || !g.unlike.MatchString(folded))
	if g.like != senderName || !hasType(samples, name, number) {
		return isNamedAlike && hasType(samples, name, g.begins)
	}
	_, namesSender := senderOffset(samples, name)
	severalSenders := slices.ContainsFunc(samples, func(s sample) bool { return s.from != samples[0].from })
	return namesSender && (isNamedAlike || severalSenders)
}

// hasType reports whether some sample has a value in that field which begins with one of the characters.
func hasType(samples []sample, name, begins string) bool {
	return slices.ContainsFunc(samples, func(s sample) bool {
		value := s.jsonObject[name]
		return len(value) > 0 && strings.IndexByte(begins, value[0]) >= 0
	})
}
