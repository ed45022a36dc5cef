package scriptstory

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script/cluster05"
	"zeyrho/harness/lab/story/storyrun"
)

func TestAStoryMayWriteATermWithOrWithoutItsLeader(t *testing.T) {
	file := filepath.Join(t.TempDir(), "terms.txt")
	require.NoError(t, os.WriteFile(file, []byte(`Title: Terms

cluster
Alice: put seat 1.n2
wait
Alice hears ok, at 2@1
Alice hears ok, at 2@1.n1
Alice: get seat at n2 level=session seen=2@1
Alice hears "1.n2", as of 2@1
Alice: get seat at n2 level=session seen=2@1.n1
Alice hears "1.n2", as of 2@1.n1
promote n2
promote n3
wait
Bob: put seat Bob
wait
Bob hears ok, at 4@2.n3
`), 0o644))
	t.Setenv(storyrun.ScriptVariable, file)
	Run(t, cluster05.Begin)
}
