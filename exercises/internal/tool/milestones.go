package tool

import (
	"fmt"
	"strings"

	"zeyrho/harness/lab/exercise"
)

// climb builds the package's tests and runs the milestones' tests, easiest first, up to the first
// failure. It returns how many passed; had is the best count so far.
func climb(root string, e exercise.Exercise, had int) (passed int, err error) {
	// If somebody has removed all tests, they all pass; changedTests notices that later.
	// Inlining is off, because the stack of an endless loop can lack a function that was inlined.
	if _, err = sh(`rm -f "$2"; cd "$1"; go test -c -vet=off -gcflags=-l -ldflags "-s -w" -o "$2" .; test -x "$2" || install /dev/null "$2"`, root+"/"+e.Package, testProgram()); err != nil {
		return 0, buildFailure(err)
	}
	for i, m := range e.Climb {
		for _, name := range m.Tests {
			wrong := runTest(root, e, ownLimit, exercise.Pattern(name), "").wrong
			if wrong == nil {
				passed++
				continue
			}
			wrong.standing = fmt.Sprintf("%d of %d tests pass. Milestone %d of %d: %s.\n", passed, strings.Count(e.Tests, "|")+1, i+1, len(e.Climb), m.Title)
			if passed < had {
				wrong.standing += fmt.Sprintf("This test passed earlier, so a recent change broke it. Your best so far: %d.\n", had)
			}
			return passed, *wrong
		}
	}
	return passed, nil
}

// extra climbs the milestones that the verdict does not need, and says how far the work has got.
func extra(e exercise.Exercise) {
	if e.Extra == nil {
		return
	}
	fmt.Printf("\nThe milestones after %d are optional. Running their tests:\n\n", len(e.Climb))
	err := withoutPrints(func() error { return tests(e.WithExtra(), false) })
	if err != nil {
		fmt.Println(strings.Replace(err.Error(), "\n"+notSolved, "\nStill solved. Next optional test: ", 1))
		return
	}
	fmt.Println("✓ The optional milestones pass too.")
}
