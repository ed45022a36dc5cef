package player_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/lab/player"
	"zeyrho/harness/zoo"
)

func TestAnOpeningTellsWhatGoesWrongInTheCodeThatItsStepUses(t *testing.T) {
	const lock = "s.lock.Lock()"
	cases := []struct {
		step       int
		code, want string
	}{
		{2, lock + "; " + lock, `waits for a lock that nobody releases, in\s+locked.\(\*Map\).Do`},
		{2, "for {}", `spins in locked.\(\*Map\).Do`},
		{2, "s.lock.Unlock()", `crashes in locked.\(\*Map\).Do.*\n +fatal error: sync: Unlock`},
		{2, `print("no newline"); ` + lock, `^✓ \d+ story tests passed \(\d+ from earlier steps\)`},
		{3, `panic("boom")`, `(?s)code from step 02 that step 03 uses.*panic: boom.*make trace-2 .*Skipped the fault scenarios.*step -tests 3\n$`},
		{4, `panic("boom")`, `code from step 03 that step 04 uses`}, // step 02's are about packages that it does without
	}
	var bugs []zoo.Bug
	for i, c := range cases {
		bugs = append(bugs, zoo.Bug{ID: fmt.Sprint("case", i), File: "case", Edits: []zoo.Edit{{In: "locked.Map.Do", Old: lock, New: c.code}}})
	}
	plant(t, bugs)

	programs := t.TempDir()
	for i, c := range cases {
		t.Setenv(zoo.Variable, bugs[i].ID)
		opening, err := player.Open(t.Context(), root, fmt.Sprintf("%02d", c.step), programs, change.Change{})
		require.NoError(t, err)
		assert.Regexp(t, c.want, opening.Report().Text, c.code)
	}
}
