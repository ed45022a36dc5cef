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
)

// guesses holds a guess for each name in fields.
var guesses = map[string]guess{
	"Term":              {number, termName, logTermName},
	"LastLogTerm":       {number, logTermName, nil},
	"PrevLogTerm":       {number, logTermName, nil},
	"LastIncludedTerm":  {number, logTermName, nil},
	"LastLogIndex":      {number, positionName, termName},
	"PrevLogIndex":      {number, positionName, termName},
	"LastIncludedIndex": {number, positionName, termName},
	"LeaderCommit":      {number, regexp.MustCompile(`commit`), termName},
	"Index":             {number, regexp.MustCompile(`index|idx`), nil},
	"CandidateID":       {number + `"`, senderName, termName},
	"LeaderID":          {number, senderName, termName},
	"Entries":           {"[", anyName, nil},
	"LastIncluded":      {"{", regexp.MustCompile(`^last`), nil},
	"Done":              {boolean, regexp.MustCompile(`done|last|final|complete`), nil},
	"Success":           {boolean, regexp.MustCompile(`succe|^(is)?ok|accept|ack|result|status`), nil},
	"VoteGranted":       {boolean, regexp.MustCompile(`grant|vote|succe|^(is)?ok|accept|yes|result`), regexp.MustCompile(`prevote`)},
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
