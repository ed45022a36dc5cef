package matrix

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/rig"
)

func TestARunThatHangsIsInconclusiveAndSaysWhere(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	synctest.Test(t, func(t *testing.T) {
		never := make(chan struct{})
		defer close(never)
		hangs := rig.Cell{Column: "04", World: rig.Sim, Expect: rig.Pass, Run: func(*rig.Run) { <-never }}
		out := (&rig.Runner{Adapter: stepAdapter{}, Dir: temp}).Execute(t.Context(), rig.Scenario{Name: "hangs"}, hangs, 1)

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
