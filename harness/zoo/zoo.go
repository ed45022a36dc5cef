// Package zoo tests the matrix with bugs that it must catch.
//
// It holds known bugs and plants them in the steps at build time. The sources themselves carry no
// hooks and do not change.
package zoo

import (
	"embed"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/util/hunk"
	"zeyrho/steps/support/saved"
)

// Search is the world of the bugs that a search finds. In their cells, the scenario is a world of
// package search, and the checker is the promise that is broken.
const Search = "search"

// GoTest is the world of the bugs that a step's own test finds. In their cells, the scenario is the
// test's package, as in ./steps/01-map/kv, and the checker is the test.
const GoTest = "test"

// Bug is a mistake that somebody could make in a step, along with the cells that catch it. Each bug
// is a file in the directory bugs, named by its ID and its Name: 02x6-small-read-buffer.diff. The
// file reads like a diff, with function names instead of line numbers:
//
//	Title: A reader has room for 64 bytes, and a longer command crashes its process.
//	Caught by: many-processes × 02 (real): crash, 1 seed
//	Wild: where it has happened, if we know
//	Hunt: 2.11
//
//	@@ mapped.Reader.read @@
//	-	r.buf = slices.Grow(r.buf[:0], n)[:n]
//	+	r.buf = make([]byte, 64)[:n]
//
// If no scenario reaches the mistake, a Go test takes the cell's place:
//
//	Caught by: go test ./steps/02-concurrency/codec -run TestNonsenseIsRefused
//
// A bug may have several cells and change several functions. The lines that go or stay must occur
// exactly once in the function's body, as whole lines, ignoring white space and comments. Anything else
// that a bug needs, such as an import, a variable or a function, goes in a file that it adds to a package:
//
//	@@ mapped @@
//	+import "time"
//	+
//	+func patience() <-chan time.Time { return time.After(100 * time.Millisecond) }
type Bug struct {
	ID    string // the step's number, then letters and digits that no other bug of the step has
	Name  string // a few words with hyphens; "" for an exercise's starter
	File  string // its path in the repository
	Title string // the mistake, in one sentence
	Wild  string // where it has happened, or who warns of it
	Hunt  string // the number under which people look for it, such as 4.11; "" if only a search finds it
	Cells []Cell
	Edits []Edit
}

// Called reports whether name is the bug's ID, its Name, or both as in the name of its file.
func (b Bug) Called(name string) bool {
	if name == b.ID {
		return true
	}
	return b.Name != "" && (name == b.Name || name == b.ID+"-"+b.Name)
}

// Cell is a cell that catches a bug: with the bug planted, its checker sees a violation within
// Seeds seeds. (The verb mutants shows that. make stale shows that the bugs fit the
// sources and compile.)
type Cell struct {
	Scenario string
	Column   string
	World    string // matrix.Real, matrix.Sim, Search or GoTest
	Checker  string
	Seeds    int
}

// Edit is a change to a function; see Find and Replace. If In names a package instead, New is a
// file to add, without its package clause. If In names a file, New is its whole content.
type Edit struct {
	In       string
	Old, New string // if Old is "", New replaces the whole function
}

//go:embed bugs/[^.]*.diff
var files embed.FS

// Bugs returns all bugs, by their IDs.
func Bugs() ([]Bug, error) {
	entries, _ := files.ReadDir("bugs") // what is embedded can be read
	bugs := make([]Bug, len(entries))
	for i, e := range entries {
		text, _ := files.ReadFile("bugs/" + e.Name())
		text, err := saved.Text(text)
		if err == nil {
			bugs[i], err = parse(strings.TrimSuffix(e.Name(), path.Ext(e.Name())), string(text))
		}
		if err != nil {
			return nil, fmt.Errorf("harness/zoo/bugs/%s: %w", e.Name(), err)
		}
	}
	return bugs, nil
}

// Read reads a file in the form of a bug that is not part of the zoo. Its ID is the file's name
// without the extension.
func Read(file string) (Bug, error) {
	text, err := saved.ReadFile(file)
	if err != nil {
		return Bug{}, err
	}
	id := strings.TrimSuffix(path.Base(file), path.Ext(file))
	b, err := parse(id, string(text))
	if err != nil {
		return Bug{}, fmt.Errorf("%s: %w", file, err)
	}
	b.ID, b.Name, b.File = id, "", file
	return b, nil
}

var (
	caught       = regexp.MustCompile(`^(\S+) × (.+) \((real|sim|search)\): (.+), (\d+) seeds?$`)
	caughtByTest = regexp.MustCompile(`^go test (\./steps/(\d\d)-\S+) -run (Test\w+)$`)
)

// ParseCells parses the cells that follow “Caught by: ”. It returns nil if the text has another
// form.
func ParseCells(text string) (cells []Cell) {
	if m := caughtByTest.FindStringSubmatch(text); m != nil {
		column := strings.Replace(m[2], "07", "07-election", 1) // step 07 has two columns
		return []Cell{{Scenario: m[1], Column: column, World: GoTest, Checker: m[3], Seeds: 1}}
	}
	m := caught.FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	seeds, _ := strconv.Atoi(m[5])
	for column := range strings.SplitSeq(m[2], ", ") {
		cells = append(cells, Cell{m[1], column, m[3], m[4], seeds})
	}
	return cells
}

// parse parses a bug's file, whose name without the extension is base.
func parse(base, text string) (Bug, error) {
	id, name, _ := strings.Cut(base, "-")
	b := Bug{ID: id, Name: name, File: "harness/zoo/bugs/" + base + ".diff"}
	header, hunks, err := hunk.Parse(text)
	if err != nil {
		return b, fmt.Errorf("line %w", err)
	}
	for _, line := range header {
		key, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		cells := ParseCells(value)
		switch {
		case key == "Title":
			b.Title = value
		case key == "Wild":
			b.Wild = value
		case key == "Hunt":
			b.Hunt = value
		case key == "Caught by" && cells != nil:
			b.Cells = append(b.Cells, cells...)
		case key != "":
			return b, fmt.Errorf("%q is neither a title, nor a cell such as “Caught by: baseline × 01 (real): model, 1 seed”, nor a test such as “Caught by: go test ./steps/01-map/kv -run TestOne”", strings.TrimSpace(line))
		}
	}
	if hunks == nil || slices.ContainsFunc(hunks, func(h hunk.Hunk) bool { return h.Place == "" }) {
		return b, errors.New("a change begins with a line such as “@@ kv.Map.Get @@”")
	}
	for _, h := range hunks {
		b.Edits = append(b.Edits, Edit{In: h.Place, Old: h.Old(), New: h.New()})
	}
	return b, nil
}
