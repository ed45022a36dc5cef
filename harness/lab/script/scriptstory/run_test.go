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
