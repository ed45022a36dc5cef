package judge

import (
	"fmt"
	"path/filepath"
	"testing"

	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cmdline"
)

func TestOneStoreCanHaveAllPartsAndMeetAllChallenges(t *testing.T) {
	store := storeProgram(t, "everything") // at every change: it must still compile
	skipUnlessFull(t, "three minutes")
	runGo(t, filepath.Dir(store), "test", "-vet=off", ".")

	for _, level := range stages.Parts() {
		t.Run(level.Name, func(t *testing.T) {
			last := level.Tests[len(level.Tests)-1]
			tasks := fmt.Sprint("1-", last.Traits.Task)
			requireVerdict(t, cmdline.ExitOK, "✓ "+placedTest{Test: last}.title(), "-part", level.Name, "-scenario", tasks, "--", store)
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
