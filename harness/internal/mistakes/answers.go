package mistakes

import (
	"io/fs"
	"path"
	"strings"

	"zeyrho/solutions/challenges"
)

// An answer to a challenge is a folder in answersHome. Its Go files are added to the store that it
// builds on, and its diff changes that store's own files.
const (
	answersHome = "solutions/challenges"
	answerDiff  = "changes.diff"

	// buildTag keeps Go from compiling an answer's files where they lie, without their store.
	buildTag = "//go:build solution"
)

// readAnswers returns our answers to the challenges.
func readAnswers() (all []Diff, err error) {
	folders, err := challenges.Files.ReadDir(".")
	if err != nil {
		return nil, err
	}
	for _, folder := range folders {
		d, err := readAnswer(folder.Name())
		if err != nil {
			return nil, err
		}
		all = append(all, d)
	}
	return all, nil
}

func readAnswer(name string) (Diff, error) {
	text, err := challenges.Files.ReadFile(path.Join(name, answerDiff))
	if err != nil {
		return Diff{}, err
	}
	d, err := parse(Answers, name, string(text))
	if err != nil {
		return Diff{}, err
	}

	goFiles, err := fs.Glob(challenges.Files, path.Join(name, "*.go"))
	if err != nil {
		return Diff{}, err
	}
	d.adds = Source{}
	for _, file := range goFiles {
		text, err := challenges.Files.ReadFile(file)
		if err != nil {
			return Diff{}, err
		}
		d.adds[path.Base(file)] = strings.TrimSpace(strings.TrimPrefix(string(text), buildTag)) + "\n"
	}
	return d, nil
}
