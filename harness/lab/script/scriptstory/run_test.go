package scriptstory_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script/cluster05"
	"zeyrho/harness/lab/script/scriptstory"
)

func TestARequestIsQuotedAsInTheShell(t *testing.T) {
	t.Chdir(t.TempDir())
	const story = `Title: Quotes

cluster
Alice: put "row 1" "Alice  \"A\" Smith" if absent
settle
Alice hears ok
Bob: get "row 1"
Bob hears "Alice  \"A\" Smith"
`
	require.NoError(t, os.WriteFile("quotes.txt", []byte(story), 0o644))
	scriptstory.Run(t, cluster05.Begin)
}

// n2 leads, and all logs are equal. Release 1293bc92 then promoted n1, and later releases leave n2.
func TestAStoryWithPromoteLongestPassesInEitherReleasedMeaning(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, leader := range []string{"n1", "n2"} {
		story := "Title: Mine\n\ncluster\npromote n2\nsettle\npromote longest\nsettle\nBob: put seat Bob at " + leader + "\nsettle\nBob hears ok\n"
		require.NoError(t, os.WriteFile(leader+".txt", []byte(story), 0o644))
	}
	scriptstory.Run(t, cluster05.Begin)
}
