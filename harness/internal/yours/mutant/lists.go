package mutant

import (
	_ "embed" // for the lists
	"fmt"
	"strings"
)

// ListFile is the place of the list in the repository.
const ListFile = "harness/internal/yours/mutant/harmless.txt"

//go:embed harmless.txt
var harmlessList string

// Harmless returns the mutants that the judge need not find, by name. The value says why the mutant
// does no harm, or why its harm cannot be seen from outside.
func Harmless() (map[string]string, error) { return parseList(harmlessList) }

//go:embed left-to-the-judge.txt
var leftToTheJudge string

// LeftToTheJudge returns the other mutants that the simulator's default seeds do not find, and why.
func LeftToTheJudge() (map[string]string, error) { return parseList(leftToTheJudge) }

// parseList reads paragraphs, each of which has one or more names and then an indented reason.
func parseList(text string) (map[string]string, error) {
	reasons := map[string]string{}
	for paragraph := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
		if strings.HasPrefix(paragraph, "#") {
			continue
		}
		names, reason, _ := strings.Cut(paragraph, "\n\t")
		for name := range strings.SplitSeq(names, "\n") {
			switch {
			case !strings.HasSuffix(reason, "."):
				return nil, fmt.Errorf("in a list of mutants, %q needs a sentence below it, after a tab", name)
			case reasons[name] != "":
				return nil, fmt.Errorf("in a list of mutants, %q is there twice", name)
			}
			reasons[name] = oneLine(reason)
		}
	}
	return reasons, nil
}
