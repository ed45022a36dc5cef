package tool

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheJUnitSuiteHasANameAndCounts(t *testing.T) {
	why := map[string]string{"bob": "--- FAIL: TestReplay"}
	judged := func(clone string) result { return result{Clone: clone, Exercise: "4.2", Why: why[clone]} }
	file := filepath.Join(t.TempDir(), "marks.xml")
	require.NoError(t, report(t.Context(), []string{"ada", "bob"}, judged, false, file))
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Contains(t, string(text), `<testsuite name="exercise 4.2" tests="2" failures="1">`)
}
