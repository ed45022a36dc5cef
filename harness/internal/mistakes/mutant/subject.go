package mutant

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/internal/judge/part"
)

// Subject is an answer in solutions/from-scratch that gets mutated. The zero value is stage 08.
type Subject struct {
	Part string // one of part.Names, or "" for the stage
}

// Parts returns the subjects that come on top of the stage.
func Parts() (all []Subject) {
	for _, name := range part.Names() {
		all = append(all, Subject{name})
	}
	return all
}

// String returns the name of the subject's folder.
func (s Subject) String() string { return cmp.Or(s.Part, fmt.Sprintf("%02d", Stage)) }

// FileName returns the name of a file that each subject has, such as harmless.txt or harmless-shards.txt.
func (s Subject) FileName(stem, extension string) string {
	if s.Part == "" {
		return stem + extension
	}
	return stem + "-" + s.Part + extension
}

// Original returns the stage in the repository at root.
func Original(root string) (Source, error) { return Subject{}.Original(root) }

// Original returns the subject in the repository at root, as a reader would have it: with a go.mod of
// its own. The tests are left out.
func (s Subject) Original(root string) (Source, error) {
	module, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		return nil, err
	}
	source := Source{}
	for line := range strings.Lines(string(module)) {
		if strings.HasPrefix(line, "go ") {
			source["go.mod"] = "module store\n\n" + line
		}
	}

	dir := filepath.Join(root, "solutions", "from-scratch", s.String())
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		if name := file.Name(); isGo(name) && !strings.HasSuffix(name, "_test.go") {
			text, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				return nil, err
			}
			source[name] = string(text)
		}
	}
	return source, nil
}

// Mutants returns the subject's mutants. In a part, only the lines that the stage does not have are mutated.
func (s Subject) Mutants(root string) ([]Mutant, error) { return s.mutantsNamed(root, anyName) }

func (s Subject) mutantsNamed(root string, wanted func(name string) bool) ([]Mutant, error) {
	source, err := s.Original(root)
	if err != nil {
		return nil, err
	}
	var base Source
	if s.Part != "" {
		if base, err = Original(root); err != nil {
			return nil, err
		}
	}
	return source.mutantsBeyond(base, wanted)
}
