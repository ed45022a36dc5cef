package cli_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/cli"
)

func TestTheDownloadTakesASeedFromTheEnvironment(t *testing.T) {
	t.Setenv("SEED", "alice")
	assert.Contains(t, printed(t, cli.Download{}, "problems-7"), "Seed: alice\n")
	assert.Contains(t, printed(t, cli.Download{}, "problems-7", "SEED=bob"), "Seed: bob\n")
}

func TestTheDownloadMarksAFolderIntoATable(t *testing.T) {
	table := filepath.Join(t.TempDir(), "marks.csv")
	assert.Contains(t, printed(t, cli.Download{}, "mark", "SHEET=../lab/problems/testdata", "CSV="+table), "chapter sharding")
	assert.FileExists(t, table)
}

func TestTheDownloadPrintsTheAnswerKey(t *testing.T) {
	assert.Contains(t, printed(t, cli.Download{}, "mark", "SHEET=../lab/problems/testdata/7.txt", "KEY=1"), "Key: n")
}
