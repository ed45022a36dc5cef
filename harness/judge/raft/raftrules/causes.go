package raftrules

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/lazyregexp"
)

// This file decides which red lines one bug may explain. It goes by what the node was seen to do, and never by
// what a rule is about: one bug breaks the conversations of many rules, often before they get to their own.

// symptom is how a node has failed in one conversation.
type symptom struct {
	likeness
	act          string   // what it did, in words that continue "Your node"
	firstBreach  string   // the same for the first message that broke a rule of figure 2; "" if none did
	lastWords    []string // what it printed as it failed
	afterRestart bool     // all had gone well until it was restarted; false for a crash, whose error says more
}

// likeness is equal for two failures that look like one bug.
type likeness struct {
	kind   symptomKind
	detail string
}

// symptomKind is a way to fail. Its value says what two such failures have in common.
type symptomKind string

const (
	complained symptomKind = "your node made the same mistake"                   // detail is the conversation's complaint
	crashed    symptomKind = "your node failed with the same error"              // detail is the error that the node has printed
	breached   symptomKind = "your node's first wrong step was of the same kind" // detail is the first rule of figure 2 that it has broken
	stalled    symptomKind = "your node had been elected, and did not do what the judge was waiting for"
	forgot     symptomKind = "all went well until your node was restarted. Check what it saves, and what it loads" // see Causes
)

// numbers matches what may differ between two cases of one bug: nodes, terms, entries, times and addresses.
var numbers = lazyregexp.New(`0x[0-9a-f]+|\d[\d@.]*`)

// observeSymptom returns the symptom of a conversation that has just ended with a broken rule.
func (c *conversation) observeSymptom() symptom {
	s := symptom{likeness: likeness{complained, numbers().ReplaceAllString(c.observed, "")}, act: c.observed}
	var printedError string
	if c.failureUnrelated {
		printedError, s.lastWords = c.node.LastWords()
	}

	before := c.rec.History().Events
	switch b := c.breach; {
	case printedError != "":
		s.likeness = likeness{crashed, numbers().ReplaceAllString(printedError, "")}
		s.act += fmt.Sprintf(", with the words “%s”", printedError)
	case b != nil && b.Node == c.nodeID && (c.endsAtBreach || !b.RestsOnClock()):
		s.likeness, before = likeness{breached, b.Name}, c.eventsUpToBreach
		sentence, _, _ := strings.Cut(b.Text, ". ")
		s.firstBreach = strings.TrimPrefix(sentence, raftwatch.NodeName(b.Node)+" ")
		if c.endsAtBreach && !c.failureUnrelated {
			s.act = s.firstBreach
		}
	case c.restsOnClock && c.nodeLeads && !c.failureUnrelated:
		s.likeness = likeness{kind: stalled}
	}

	s.afterRestart = s.kind != crashed && slices.ContainsFunc(before, func(e history.Event) bool { return e.Kind == history.Fault })
	return s
}

// Cause is a group of red lines that look like one bug. That is a guess: a bug may show in two ways, and two in one.
type Cause struct {
	Lines []int // the indexes of its results
	Shown int   // the index of the result that shows it best

	likeness likeness
	example  Result // that result
}

// Causes groups the broken rules among results, in the order of their first lines. Rules belong together if the node
// failed alike in them. So do all those that it broke in a way that showed only after a restart.
func Causes(results []Result) (all []Cause) {
	for i, r := range results {
		if !isBroken(r) {
			continue
		}
		like := r.symptom.likeness
		needsNoRestart := func(other Result) bool {
			return isBroken(other) && other.symptom.likeness == like && !other.symptom.afterRestart
		}
		if !slices.ContainsFunc(results, needsNoRestart) {
			like = likeness{kind: forgot}
		}
		ownRule := likeness{breached, r.Name}
		breachesOwnRule := func(other Result) bool { return isBroken(other) && other.symptom.likeness == ownRule }
		if like.kind == complained && slices.ContainsFunc(results, breachesOwnRule) {
			like = ownRule // the script has seen it before the watch could
		}

		known := slices.IndexFunc(all, func(c Cause) bool { return c.likeness == like })
		if known < 0 {
			known, all = len(all), append(all, Cause{Shown: i, likeness: like, example: r})
		}
		c := &all[known]
		c.Lines = append(c.Lines, i)
		if c.clarityOf(r) > c.clarityOf(c.example) {
			c.Shown, c.example = i, r
		}
	}
	return all
}

// clarityOf is higher for a result that shows c better: one without a needless restart, and above all one whose
// own rule is what the node has broken first.
func (c Cause) clarityOf(r Result) int {
	switch {
	case r.symptom.afterRestart:
		return 0
	case r.Name == c.likeness.detail:
		return 2
	}
	return 1
}

// Summary describes c for somebody who has not seen the conversations.
func (c Cause) Summary() string {
	text := fmt.Sprintf("Your node %s. Seen in “%s”", c.example.symptom.act, c.example.Name)
	if len(c.Lines) == 1 {
		return text + "."
	}
	text += " and " + describe.Plural(len(c.Lines)-1, "more rule")
	if c.likeness.kind == forgot {
		text += ", each time after a restart"
	}
	return text + "."
}

// Narrative returns the paragraphs that show c: why its lines are together, one conversation, what went wrong there, and
// the rule. Blank lines separate them. A line that begins with a space is quoted, and must not be wrapped.
func (c Cause) Narrative() string {
	r := c.example
	paragraphs := []string{
		c.commonGround(),
		strings.Join(Transcript(fmt.Sprintf("The messages of “%s”", r.Name), r.Events), "\n"),
		"Your node " + r.Observed + ".",
		quoteLastWords(r.symptom.lastWords),
	}
	if r.Rule != "" { // the node may have failed before the moment that the rule is about
		paragraphs = append(paragraphs, "Those messages test this rule: "+r.sentence)
	}
	return strings.Join(slices.DeleteFunc(paragraphs, func(p string) bool { return p == "" }), "\n\n")
}

// commonGround says what the lines of c have in common, or returns "" if there is only one.
func (c Cause) commonGround() string {
	if len(c.Lines) == 1 {
		return ""
	}
	each := string(c.likeness.kind)
	if c.likeness.kind == breached {
		each += ". Here it " + c.example.symptom.firstBreach
	}
	return fmt.Sprintf("%d failures look like one bug. In each, %s.", len(c.Lines), each)
}

func quoteLastWords(lines []string) string {
	if lines == nil {
		return ""
	}
	return "It printed:\n  " + strings.Join(lines, "\n  ")
}
