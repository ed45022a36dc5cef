package mutant

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"strings"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/util/slicesx"
)

// Subject is an answer of ours that gets mutated. The zero value is stage 08.
type Subject struct {
	Part string // one of Parts, or "" for the stage
}

// Parts returns the subjects that come on top of the stage: the parts, and the challenge that ends them.
func Parts() []Subject {
	return slicesx.Map(append(course.Parts(), course.Coordinator), func(name string) Subject { return Subject{name} })
}

// IsChallenge reports whether the subject is the answer to a challenge, which is a diff on a part.
func (s Subject) IsChallenge() bool { return course.PartNeededBy(s.Part) != "" }

// String returns the subject's name.
func (s Subject) String() string { return cmp.Or(s.Part, fmt.Sprintf("%02d", Stage)) }

// FileName returns the name of a file that each subject has, such as harmless.txt or harmless-shards.txt.
func (s Subject) FileName(stem, extension string) string {
	if s.Part == "" {
		return stem + extension
	}
	return stem + "-" + s.Part + extension
}

// Original returns the subject in the repository at root, as a reader would have it: with a go.mod of
// its own. The tests are left out.
func (s Subject) Original(root string) (Source, error) {
	source, err := mistakes.Load(root, s.String())
	maps.DeleteFunc(source, func(name, _ string) bool { return !isBuilt(name) })
	return Source(source), err
}

// isBuilt reports whether a file of a store's folder goes into its program.
func isBuilt(name string) bool {
	return name == "go.mod" || path.Dir(name) == "." && isGo(name) && !strings.HasSuffix(name, "_test.go")
}

// base returns what the subject adds its lines to, or nil.
func (s Subject) base(root string) (Source, error) {
	switch {
	case s.IsChallenge():
		answer, err := mistakes.Named(s.Part)
		if err != nil {
			return nil, err
		}
		return Subject{answer.On}.Original(root)
	case s.Part != "":
		return Subject{}.Original(root)
	}
	return nil, nil
}

// Mutants returns the subject's mutants. Only the lines that it adds to its base are mutated.
func (s Subject) Mutants(root string) ([]Mutant, error) { return s.mutantsNamed(root, anyName) }

func (s Subject) mutantsNamed(root string, wanted func(name string) bool) ([]Mutant, error) {
	source, err := s.Original(root)
	if err != nil {
		return nil, err
	}
	base, err := s.base(root)
	if err != nil {
		return nil, err
	}
	return source.mutantsBeyond(base, wanted)
}
