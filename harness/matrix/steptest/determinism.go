package steptest

import (
	"context"
	"fmt"
	"strings"

	"zeyrho/harness/matrix/guarantee"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/util/gocmd"
)

// writeVarying warns of changed code that reads a clock or draws by chance. A scenario seldom shows
// that harm, because its replay comes so soon. It is no failure, because the value may only be printed.
func (t *tester) writeVarying(ctx context.Context) error {
	changed := t.change.WithCommits().Packages()
	if len(changed) == 0 {
		return nil
	}
	places, err := gocmd.In(t.root).Run(ctx, append([]string{"run", "./harness/matrix/cmd/varying"}, changed...)...)
	if err != nil {
		return fmt.Errorf("look for code that is not deterministic: %w", err)
	}
	if places == "" {
		return nil
	}

	fmt.Fprintln(t.out)
	t.marked(result.Inconclusive, "This code is not deterministic, and no test here may notice:")
	t.list(strings.Split(strings.TrimSpace(places), "\n"), 3)
	t.field("  ", "If a decision depends on it, a replay or another node decides differently, and acknowledged writes can be lost. "+
		"Put the time or the random number into the command, and sort a map's keys.", 4)
	t.verbatim("read", guarantee.OfReplay().Section("", t.step))
	return nil
}
