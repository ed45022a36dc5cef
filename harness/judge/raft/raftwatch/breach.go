package raftwatch

import "fmt"

// Rule names a rule of figure 2, and the page and task from scratch that teach it.
type Rule struct{ Task, Name string }

// The rules that a Watch checks.
var (
	ruleKeepsEntries    = Rule{"05.3", "a follower keeps what it acknowledges"}
	ruleNoGaps          = Rule{"05.3", "a log has no gaps"}
	ruleSendsInOrder    = Rule{"05.4", "a message leaves out no entry"}
	ruleCommitsOnQuorum = Rule{"05.5", "only what a quorum has is committed"}
	ruleTermsOnlyGrow   = Rule{"07.2", "a node's term never goes back"}
	ruleOneVote         = Rule{"07.3", "one vote per term"}
	ruleLeadsByQuorum   = Rule{"07.4", "a node leads only a term that it has won"}
	ruleResetsTimer     = Rule{"07.4", "a heartbeat resets the timer"}
	ruleDescribesLog    = Rule{"07.5", "a candidate says where its log ends"}
	ruleCarriesTerms    = Rule{"07.5", "entries and messages carry their terms"}
	ruleMatchesPrev     = Rule{"07.6", "the previous entry must match in its term"}
	ruleKeepsCommitted  = Rule{"07.6", "a committed entry never changes"}
	ruleComparesLogs    = Rule{"07.7", "only a log that is up to date gets the vote"}
	ruleCommitsOwnTerm  = Rule{"07.8", "an old term's entry is not committed by counting"}
)

// Breach is a broken rule.
type Breach struct {
	Rule
	Node int    // the node at fault
	Text string // a sentence about what happened, followed by the rule
}

// RestsOnClock reports whether r rests on the clock, so that a node on a busy machine may seem to break it.
func (r Rule) RestsOnClock() bool { return r == ruleResetsTimer }

func (r Rule) breachBy(format string, args ...any) *Breach {
	return &Breach{Rule: r, Text: fmt.Sprintf(format, args...)}
}
