package mistakes

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/internal/judge/challenge"
	"zeyrho/harness/internal/judge/part"
)

// Tables holds the bugs and the variants of each part, and of each challenge that builds on one.
var Tables = map[string]Table{
	part.Members:             members,
	part.Shards:              shards,
	challenge.TwoPhaseCommit: twoPhaseCommit,
}

// Table lists ways to change our answer. All of them go into one program, whose arguments switch them on by name.
// So an edit must change nothing unless its switch is on, and should keep its old text for the next edit to find.
//
// In an edit's new text, ON is true if its switch is on, and either(ON, x, y) is then x, and otherwise y.
type Table struct {
	Bugs     []Bug
	Variants []Variant
}

// Bug is a wrong answer, and what the judge must say about it. The first bug of a test runs at every change,
// so it should not wait for a timeout. The others need FULL=1.
type Bug struct {
	Name  string
	Edits []Change // nil if an earlier bug of this name has them
	Test  string
	Saw   string // a regular expression for the judge's sentence
	Hint  string // words of the hint; "" if there must be none
}

// Variant is a right answer that differs from ours. No test may fail it.
type Variant struct {
	Name  string
	Edits []Change
}

// edits returns the changes that a list of file, old text and new text describes. In a new text, OLD stands for the old one.
func edits(list ...string) (all []Change) {
	for e := range slices.Chunk(list, 3) {
		all = append(all, Change{File: e[0], Old: e[1], New: strings.ReplaceAll(e[2], "OLD", e[1])})
	}
	return all
}

var wordON = regexp.MustCompile(`\bON\b`)

// switchesFile is added to the answer. Its verb takes the switches that are always on.
const switchesFile = `package main

import (
	"os"
	"slices"
)

var switches = append(%#v, os.Args[1:]...)

func isOn(name string) bool { return slices.Contains(switches, name) }

func either[T any](on bool, ifOn, ifOff T) T {
	if on {
		return ifOn
	}
	return ifOff
}
`

// quickStart is not a bug. It saves a node on its own an election timeout at each start.
var quickStart = edits("main.go", "\tgo n.runElectionTimer()", "if len(n.peers) == 0 { n.deadline = n.deadline.AddDate(-1, 0, 0) }\nOLD")

// WriteRight makes dir a reader's folder that holds our answer to a part or a challenge. root is the root of the repository.
func WriteRight(root, dir, name string) error {
	if part.Check(name) == nil {
		return writeSolution(root, dir, name)
	}
	return WriteAnswer(root, dir, name)
}

// WriteSwitched is WriteRight with all bugs and variants of that name's table. Those in alwaysOn need no argument.
func WriteSwitched(root, dir, name string, alwaysOn ...string) error {
	table, found := Tables[name]
	if !found {
		return fmt.Errorf("there is no table for %q", name)
	}
	all := slices.Clone(table.Variants)
	for _, b := range table.Bugs {
		all = append(all, Variant{b.Name, b.Edits})
	}
	changes, names := slices.Clone(quickStart), []string(nil)
	for _, v := range all {
		names = append(names, v.Name)
		for _, c := range v.Edits {
			c.New = wordON.ReplaceAllLiteralString(c.New, fmt.Sprintf("isOn(%q)", v.Name))
			changes = append(changes, c)
		}
	}
	for _, on := range alwaysOn {
		if !slices.Contains(names, on) {
			return fmt.Errorf("%s has no bug or variant %q: choose from %s", name, on, strings.Join(names, ", "))
		}
	}

	if err := WriteRight(root, dir, name); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, "switches.go"), fmt.Appendf(nil, switchesFile, alwaysOn), 0o644); err != nil {
		return err
	}
	return apply(dir, changes)
}
