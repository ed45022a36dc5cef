package tool

import (
	"fmt"
	"os"

	"zeyrho/harness/lab/exercise"
)

// rescue commits the work so far and replaces it with a starter that leaves less to write. That
// starter is in the exercise's folder rescue.
func rescue(e exercise.Exercise) error {
	e.Dir += "/rescue"
	if _, missing := os.Stat("exercises/" + e.Dir); missing != nil {
		return fmt.Errorf("exercise %s has no rescue starter; try make hint", e.ID)
	}
	if err := save("before the rescue: "+e.ID, false); err != nil {
		return err
	}
	// The work so far may not even parse, so begin with the code of the exercise's first commit.
	if _, err := sh(`git restore --source="HEAD^{/^begun: $1}" -- "$2/*.go" ":!*_test.go"`, e.ID, e.Package); err != nil {
		return err
	}
	fmt.Printf("Reload your editor and look for “not written yet” in %s. Then run make try.\nYour own attempt is saved in the last commit.\n", e.Package)
	return e.Write(".")
}
