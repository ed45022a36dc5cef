package house_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/sys/testdir"
)

// counterpart matches the small store's function, and then the step's file, line and function.
var counterpart = regexp.MustCompile(`\((\w+) above\)\n +(\S+\.go):(\d+): (\w+)\n`)

func TestADiffShowsTheSmallStoresLinesAndThenWhereTheStepHasThem(t *testing.T) {
	for n := 1; n <= 8; n++ {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			said, status := runIn(t, root, "sh", "harness/scripts/diff.sh", fmt.Sprint(n))
			require.Zero(t, status, said)
			assert.Regexp(t, `^Building your own store\?`, said)
			assert.NotRegexp(t, `_test\.go|\.py\b|\x1b`, said)

			lines, places, _ := strings.Cut(said, "does the same:")
			found := counterpart.FindAllStringSubmatch(places, -1)
			require.NotEmpty(t, found, places)
			require.Len(t, found, strings.Count(places, " above)"), "a function of harness/scripts/counterparts.txt is not in its file:%s", places)
			for _, m := range found {
				small, file, ours := m[1], m[2], m[4]
				assert.Regexp(t, `func .*\b`+small+`\(`, lines, "harness/scripts/counterparts.txt names a function that is not shown")
				line, err := strconv.Atoi(m[3])
				require.NoError(t, err)
				assert.Contains(t, strings.Split(testdir.Text(t, filepath.Join(root, file)), "\n")[line-1], " "+ours+"(")
			}
		})
	}
}
