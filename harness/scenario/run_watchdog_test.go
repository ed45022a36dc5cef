package scenario

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/check"
)

func TestARunThatHangsIsInconclusiveAndSaysWhere(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	synctest.Test(t, func(t *testing.T) {
		never := make(chan struct{})
		defer close(never)
		hangs := Cell{Column: "04", World: Sim, Expect: Pass, Run: func(*Run) { <-never }}
		out := (&Runner{adapter: stepAdapter{}, dir: temp}).Execute(t.Context(), Scenario{Name: "hangs"}, hangs, 1)

		finding := check.All(out.Findings)
		assert.Equal(t, check.Inconclusive, finding.Verdict)
		files, _ := filepath.Glob(filepath.Join(temp, "zeyrho-hung-*"))
		require.Len(t, files, 1)
		assert.Contains(t, finding.Reason, files[0])
		stacks, err := os.ReadFile(files[0])
		require.NoError(t, err)
		assert.Contains(t, string(stacks), "scenario.(*Run).execute")
	})
}
