package main

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/site/puzzle"
	"zeyrho/harness/util/slow"
	"zeyrho/harness/util/testdir"
)

const root = "../../../.."

var rewrite = flag.Bool("rewrite", false, "write testdata/wins.txt, instead of comparing it")

func TestMain(m *testing.M) { slow.Run(m) }

func TestTheShortWinsAreTheOnesThatWereRead(t *testing.T) {
	const read = "testdata/wins.txt"
	dir, found := filepath.Join(t.TempDir(), "board"), filepath.Join(t.TempDir(), "wins.txt")
	require.NoError(t, puzzle.Assemble(root, dir))
	cmd := exec.CommandContext(t.Context(), "go", "test", "-buildvcs=false", "-run=Search", ".", "-wins", found)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOWORK=off")
	said, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", said)

	if *rewrite {
		require.NoError(t, os.WriteFile(read, []byte(testdir.Text(t, found)), 0o644))
	}
	assert.Equal(t, testdir.Text(t, read), testdir.Text(t, found), "check that each new win needs the puzzle's idea, and then run this test with -rewrite")
}
