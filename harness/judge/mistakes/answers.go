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
	folders, _ := challenges.Files.ReadDir(".") // what is embedded can be read
	for _, folder := range folders {
		text, err := challenges.Files.ReadFile(path.Join(folder.Name(), answerDiff))
		if err != nil {
			return nil, err
		}
		d, err := parse(Answers, folder.Name(), string(text))
		if err != nil {
			return nil, err
		}

		d.adds = Source{}
		goFiles, _ := fs.Glob(challenges.Files, path.Join(folder.Name(), "*.go"))
		for _, file := range goFiles {
			code, _ := challenges.Files.ReadFile(file)
			d.adds[path.Base(file)] = strings.TrimSpace(strings.TrimPrefix(string(code), buildTag)) + "\n"
		}
		all = append(all, d)
	}
	return all, nil
}
