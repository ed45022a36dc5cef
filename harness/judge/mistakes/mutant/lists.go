package mutant

import (
	"embed"
	"fmt"
	"path"
	"strings"

	"zeyrho/harness/util/plain"
)

//go:embed harmless*.txt
var harmlessLists embed.FS

// ListFile returns the place of the subject's list in the repository.
func (s Subject) ListFile() string {
	return "harness/judge/mistakes/mutant/" + s.FileName("harmless", ".txt")
}

// Harmless returns the mutants that the judge need not find, by name. The value says why the mutant
// does no harm, or why its harm cannot be seen from outside.
func (s Subject) Harmless() (map[string]string, error) {
	text, err := harmlessLists.ReadFile(path.Base(s.ListFile()))
	if err != nil {
		return nil, err
	}
	return ParseList(string(text))
}

//go:embed left-to-the-judge.txt
var leftToTheJudge string

// LeftToTheJudge returns the stage's other mutants that the simulator's default seeds do not find, and why.
func LeftToTheJudge() (map[string]string, error) { return ParseList(leftToTheJudge) }

// ParseList reads paragraphs, each of which has one or more names and then an indented reason.
func ParseList(text string) (map[string]string, error) {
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
			reasons[name] = plain.OneLine(reason)
		}
	}
	return reasons, nil
}
