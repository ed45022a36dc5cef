package steptest

import (
	"context"
	"fmt"
	"os"
	"strings"

	"zeyrho/harness/matrix/guarantee"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/util/gocmd"
)

// findVarying returns the lines of changed code that read a clock or draw by chance. A scenario seldom shows that
// harm, because its replay comes so soon.
func (t *tester) findVarying(ctx context.Context) []string {
	changed := t.change.WithCommits().Packages()
	if len(changed) == 0 {
		return nil
	}
	places, err := gocmd.In(t.root).Run(ctx, append([]string{"run", "./harness/matrix/cmd/varying"}, changed...)...)
	if err != nil {
		fmt.Fprintln(os.Stderr, "\nYour change could not be searched for code that is not deterministic:", err)
		return nil
	}
	return strings.FieldsFunc(places, func(r rune) bool { return r == '\n' })
}

// writeVarying warns of such lines. They are no failure, because the value may only be printed.
func (t *tester) writeVarying(lines []string) {
	if len(lines) == 0 {
		return
	}

	fmt.Fprintln(t.out)
	t.marked(result.Inconclusive, "This code is not deterministic, and no test here may notice:")
	t.list(lines, 3)
	t.field("  ", "If a decision depends on it, a replay or another node decides differently, and acknowledged writes can be lost. "+
		"Put the time or the random number into the command, and sort a map's keys.", 4)
	t.verbatim("read", guarantee.OfReplay().Section("", t.step))
}
