package judge

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/judge/stages"
	"zeyrho/harness/internal/mistakes"
)

func TestOneStoreCanHaveAllPartsAndMeetAllChallenges(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, mistakes.WriteEverything(repository(t), dir)) // at every change: its edits must still fit
	skipIfShort(t, "three minutes")
	runGo(t, dir, "test", "-vet=off", ".")
	runGo(t, dir, "build", "-buildvcs=false", "-o", "store")
	store := filepath.Join(dir, "store")

	for _, level := range stages.Parts() {
		t.Run(level.Name, func(t *testing.T) {
			last := level.Tests[len(level.Tests)-1]
			pieces := fmt.Sprint("1-", last.Traits.Piece)
			requireVerdict(t, cmdline.ExitOK, "✓ "+placedTest{Test: last}.title(), "-part", level.Name, "-scenario", pieces, "--", store)
		})
	}
	for _, level := range stages.Challenges() {
		t.Run(level.Name, func(t *testing.T) {
			needsCountedSyncs(t, level.Name)
			for _, s := range level.Tests {
				t.Run(s.Name, func(t *testing.T) {
					requireVerdict(t, cmdline.ExitOK, "✓ "+s.Name, "-challenge", level.Name, "-scenario", s.Name, "--", store)
				})
			}
		})
	}
}
