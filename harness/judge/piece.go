package judge

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/stages"
)

// This file holds what is particular to a -scenario such as 07.2: the rules, up to that piece of a stage's page.

// stagePiece is a piece of a stage's page. The zero value is none.
type stagePiece struct{ stage, piece int }

func (p stagePiece) String() string { return fmt.Sprintf("%02d.%d", p.stage, p.piece) }

var stagePieceSyntax = regexp.MustCompile(`^(\d{1,2})\.(\d{1,2})$`)

// checkStagePiece takes a -scenario such as 07.2 for the test rules, up to that piece.
func (t *options) checkStagePiece() error {
	m := stagePieceSyntax.FindStringSubmatch(t.onlyScenario)
	if m == nil {
		return nil
	}
	var p stagePiece
	p.stage, _ = strconv.Atoi(m[1]) // at most two digits
	p.piece, _ = strconv.Atoi(m[2])
	first, last := raftrules.PiecesOf(p.stage)
	switch {
	case last == 0:
		return fmt.Errorf("-scenario %s: only the pieces of stages 05 to 07 have rules. Name a test, or judge the whole stage", t.onlyScenario)
	case p.piece < first || p.piece > last:
		return fmt.Errorf("-scenario %s: choose a piece from %v to %v", t.onlyScenario, stagePiece{p.stage, first}, stagePiece{p.stage, last})
	case t.step < p.stage:
		return fmt.Errorf("-scenario %s: that piece belongs to stage %02d, so use judge-%[2]d or -stage %[2]d", t.onlyScenario, p.stage)
	case t.printJSON:
		return errors.New("-json gives the verdict on everything, or on one test: name a test, and not a piece")
	}
	t.lastRules, t.onlyScenario = p, raftrules.Name
	return nil
}

// upToPiece returns test, unless it is the test rules and the flags end that at a piece.
func (t *options) upToPiece(test stages.Test) stages.Test {
	if t.lastRules == (stagePiece{}) {
		return test
	}
	return stages.RulesUpTo(t.lastRules.stage, t.lastRules.piece)
}

// pieceSummary returns the line that ends a green verdict on the rules up to a piece, or "".
func (t *options) pieceSummary(v verdict) string {
	if t.lastRules == (stagePiece{}) || v.result != grade.Pass {
		return ""
	}
	return fmt.Sprintf("\nYour node keeps the rules up to piece %v%s.", t.lastRules, verdictList{v}.caveat())
}
