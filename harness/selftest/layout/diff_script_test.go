package layout_test

import (
	"fmt"
	"strings"
	"testing"

	"zeyrho/harness/lab/player/counterparts"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestADiffShowsTheSmallStoresLinesAndThenTheStepsCore(t *testing.T) {
	for n := 1; n <= 8; n++ {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			said, status := runIn(t, root, "sh", "harness/scripts/diff.sh", fmt.Sprint(n))
			require.Zero(t, status, said)
			assert.NotRegexp(t, `_test\.go|\.py\b|\x1b`, said)

			parts := strings.Split(said, "══")
			require.Len(t, parts, 3)
			opening, small, step := parts[0], parts[1], parts[2]
			assert.Contains(t, opening, fmt.Sprintf("solutions/from-scratch/%02d", n))
			assert.Contains(t, opening, stepFolder(t, n))
			assert.Contains(t, opening, "the answer to stage")

			for _, f := range coreOf(t, n) {
				assert.Contains(t, step, fmt.Sprintf("%s:%d: %s\n\n%s\n\n", f.file, f.line, f.name, f.text))
				if f.small != "-" {
					assert.Regexp(t, `func .*\b`+f.small+`\(`, small, "%s names a function that is not shown", counterparts.File)
				}
			}
		})
	}
}
