// Package mistakes holds the wrong stores that the judge and the simulator must fail, and the right stores that
// they must accept.
//
// Tests use it, and make scratch for our answers to the challenges.
// Package mutant generates the small slips, so a mistake belongs here only if it is
// larger than those, is in a table of the docs, or is the only test of a hint or of a rule's sentence.
//
// Each store is one file below testdata: a header, an empty line, and a diff without line numbers.
//
//	Title: A node forgets whom it has voted for.
//	On: 08
//	Red: forgotten-vote
//	Checker: figure 2: votes for
//	Hint: remember that it voted
//
//	@@ election.go @@
//	-	replaceFile("vote", fmt.Appendln(nil, term, votedFor))
//	+	replaceFile("vote", fmt.Appendln(nil, term, 0))
//
// The lines that go or stay must occur exactly once in their file, ignoring white space and comments: see [hunk.Hunk.Locate].
// A hunk that only adds lines puts them at the end of its file, which may be new.
// [Diff] and [Red] describe the header.
package mistakes

import (
	"embed"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"zeyrho/harness/util/hunk"
)

// Home is the path of the folders in the repository.
const Home = "harness/judge/mistakes/testdata"

// The folders. A folder decides which of our tests run its stores.
const (
	Wrong          = "wrong"           // at least one for each of the judge's tests; .ci/run all runs them
	Classic        = "classic"         // each removes a rule from a stage; the judge and the simulator must find it
	Shortcuts      = "shortcuts"       // wrong answers to the challenges of one group; likewise
	Parts          = "parts"           // further bugs that the scripts of the parts must find
	Demands        = "demands"         // further stores that break one demand of the pages; see demands.txt
	CrashPoints    = "crash-points"    // mistakes that show only if the power fails at one moment
	Simulator      = "simulator"       // further mistakes that the simulator must find
	Props          = "props"           // stores that a test of ours names, and changes that several stores share
	SimulatorProps = "simulator-props" // stores that a test of the simulator names

	Answers  = "answers"  // our answers to the challenges; these alone lie elsewhere, see answers.go
	Variants = "variants" // right stores that differ from a stage or a part in one decision
	Designs  = "designs"  // right Rafts that differ from ours as real ones do
)

// Diff is a store, described by how it differs from another.
type Diff struct {
	Name   string // of its file, without .diff; no two folders have the same
	Folder string

	Title string   // the mistake or the design, in a sentence
	On    string   // a folder in solutions/from-scratch, such as 08, shards or python, or another diff
	Takes []string // files of solutions/from-scratch that are copied in first, such as shards/step.go
	With  []string // other diffs, whose hunks are applied before its own
	Red   []Red

	adds  Source // whole files, which only an answer has
	hunks []hunk.Hunk
}

// Red is a test that must fail a store. Its lines in the header follow the line "Red: TEST".
type Red struct {
	Test       string
	Checkers   []string // each "Checker:" line is a checker that must object, a colon, and perhaps words of its reason
	Saw        string   // if the test is a script: a regular expression for its sentence. Checkers may then be empty
	Hint       string   // words of the hint; a script must give no hint if there are none
	NeedsPower bool     // "Needs: power": only a machine that can watch a program's syncs shows the mistake
}

// File returns the path of d in the repository.
func (d Diff) File() string {
	if d.Folder == Answers {
		return path.Join(answersHome, d.Name, answerDiff)
	}
	return path.Join(Home, d.Folder, d.Name+".diff")
}

// Stage returns the number of the stage that d changes, or 0 if it changes something else.
func (d Diff) Stage() int {
	stage, _ := strconv.Atoi(d.On)
	return stage
}

//go:embed testdata/*/[^.]*.diff
var files embed.FS

var readAll = sync.OnceValues(func() (all []Diff, err error) {
	all, err = readAnswers()
	if err != nil {
		return nil, err
	}
	names, _ := fs.Glob(files, "testdata/*/*.diff") // the pattern is valid
	for _, name := range names {
		text, _ := files.ReadFile(name) // what is embedded can be read
		d, err := parse(path.Base(path.Dir(name)), strings.TrimSuffix(path.Base(name), ".diff"), string(text))
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(all, func(other Diff) bool { return other.Name == d.Name }); i >= 0 {
			return nil, fmt.Errorf("%s has the same name as %s: rename one", d.File(), all[i].File())
		}
		all = append(all, d)
	}
	return all, nil
})

// In returns the diffs in some folders, or all diffs if no folder is named.
func In(folders ...string) ([]Diff, error) {
	all, err := readAll()
	return slices.DeleteFunc(slices.Clone(all), func(d Diff) bool {
		return len(folders) > 0 && !slices.Contains(folders, d.Folder)
	}), err
}

// Named returns the diff with that name.
func Named(name string) (Diff, error) {
	all, err := readAll()
	if err != nil {
		return Diff{}, err
	}
	if i := slices.IndexFunc(all, func(d Diff) bool { return d.Name == name }); i >= 0 {
		return all[i], nil
	}
	return Diff{}, fmt.Errorf("there is no %s.diff in any folder of %s, and no such answer in %s", name, Home, answersHome)
}
