package scripttest

import (
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"zeyrho/harness/lab/script"
)

// needsOlderTies reports whether a script passes only if "promote longest" means what it did in release
// 1293bc92: "promote longest ties=lowest". Both meanings are released, and a script does not say which it has.
func needsOlderTies(t *testing.T, text string, begin func(script.Line) *script.World) bool {
	passes := func(olderTies bool) bool {
		p, same := newPlayer(text, begin), true
		p.olderTies = olderTies
		datadriven.RunTestFromStringAny(quiet{t}, text, func(_ testing.TB, d *datadriven.TestData) string {
			if same && !d.Rewrite { // rewriting gives today's meaning
				came, err := p.answer(d)
				same = err == nil && came == d.Expected
			}
			return d.Expected
		})
		return same
	}
	return strings.Contains(text, "longest") && !passes(false) && passes(true)
}

// quiet keeps package datadriven from logging each command.
type quiet struct{ testing.TB }

func (quiet) Logf(string, ...any) {}
