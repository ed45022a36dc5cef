package tool

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"zeyrho/harness/exercise"
)

// hint prints the mistakes that are known to fail the most recent failing test. If there are none,
// or they have been shown already, it prints a hint from the page: the next hint for that test or,
// in a long exercise, the hint for the current milestone.
func hint(e exercise.Exercise) error {
	test := recall(e, "failed")
	if known := e.Mistakes(".", test); known != nil && recall(e, "explained") != test {
		remember(e, "explained", test)
		fmt.Printf("%s fails. It catches this, among other things:\n\n%s\n\nNot your mistake? Type make hint again.\n", test, plain(strings.Join(known, "\n")))
		return nil
	}
	hints, err := e.Hints(".")
	if len(hints) == 0 {
		return cmp.Or(err, errors.New("there is no hint"))
	}
	if e.Climb != nil {
		e = e.WithExtra()
		passed, _ := strconv.Atoi(recall(e, "latest"))
		n := min(e.Reached(passed), len(hints)-1)
		fmt.Printf("Hint for milestone %d: %s\n\n%s\n", n+1, e.Climb[n].Title, plain(hints[n]))
		return nil
	}

	// Each part of an exercise has its own count, so that you may do the parts in any order.
	skipped := hintsBefore(namedInHints(".", e), test)
	count := "hints"
	if skipped > 0 {
		count = fmt.Sprint("hints-after-", skipped)
	}
	shown, _ := strconv.Atoi(recall(e, count))
	n := min(skipped+shown+1, len(hints))
	remember(e, count, n-skipped)

	fmt.Printf("Hint %d of %d\n\n%s\n", n, len(hints), plain(hints[n-1]))
	if n == len(hints) {
		fmt.Println("\nThat was the last one; make solution shows ours.")
	}
	return nil
}

var (
	hintSummary = regexp.MustCompile(`<summary>Hint.*?</summary>`)
	testName    = regexp.MustCompile(`Test[\w/]+`)
)

// namedInHints returns, for each hint on the exercise's page, the tests that its summary names, as
// in “Hint 3, if TestConversations/29 fails”. Such a hint begins a later part of the exercise.
func namedInHints(root string, e exercise.Exercise) (named [][]string) {
	if e.Dir == "" { // a hunt without a page
		return nil
	}
	page, _ := os.ReadFile(filepath.Join(root, "exercises", e.Dir, "README.md")) // Exercise.Hints reports the error
	for _, summary := range hintSummary.FindAllString(string(page), -1) {
		named = append(named, testName.FindAllString(summary, -1))
	}
	return named
}

// hintsBefore returns how many hints come before the first that names test, or 0 if none does.
// The beginning of a test's name is enough.
func hintsBefore(named [][]string, test string) int {
	for i, prefixes := range named {
		for _, prefix := range prefixes {
			if strings.HasPrefix(test, prefix) {
				return i
			}
		}
	}
	return 0
}
