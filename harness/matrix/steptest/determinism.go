package steptest

import (
	"context"
	"fmt"
	"strings"

	"zeyrho/harness/matrix/guarantee"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/util/gocmd"
)

// findVarying returns the lines of changed code that read a clock or draw by chance. A scenario seldom shows that
// harm, because its replay comes so soon.
func (t *tester) findVarying(ctx context.Context) ([]string, error) {
	changed := t.change.WithCommits().Packages()
	if len(changed) == 0 {
		return nil, nil
	}
	places, err := gocmd.In(t.root).Run(ctx, append([]string{"run", "./harness/matrix/cmd/varying"}, changed...)...)
	if err != nil {
		return nil, err
	}
	return strings.FieldsFunc(places, func(r rune) bool { return r == '\n' }), nil
}

// writeVarying warns of such lines. They are no failure, because the value may only be printed.
func (t *tester) writeVarying() {
	if len(t.varying) == 0 {
		return
	}

	fmt.Fprintln(t.out)
	t.marked(result.Inconclusive, "Warning: this code is nondeterministic, and the tests may not catch it:")
	t.list(t.varying, 3)
	t.field("  ", "If it affects a result, nodes can diverge from each other or on replay, and lose acknowledged writes. "+
		"Put the time or the random number into the command, and iterate over a map in sorted order.", 4)
	t.verbatim("read", guarantee.OfReplay().Section("", t.step))
}
