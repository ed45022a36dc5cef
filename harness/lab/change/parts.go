package change

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/zoo"
	"zeyrho/steps/support/saved"
)

// declaration is a function, type, variable or constant at the top level of a file.
type declaration struct {
	file, name string // a method's name begins with its type: Raft.HandleRequestVote
	lines      []line
}

// line is a line of code, without comments or layout.
type line struct {
	number int
	tokens []string
}

// part is a declaration that is new, is gone or differs.
type part struct {
	declaration
	differing []line // the lines that only one of the two versions has
	at        int    // the line at which the difference begins; 0 if the declaration is gone
	isTuned   bool   // only an amount differs
}

func (d declaration) dir() string { return path.Dir(d.file) }

func (d declaration) qualifiedName() string { return path.Base(d.dir()) + "." + d.name }

func (d declaration) isFunction() bool { return d.lines[0].tokens[0] == "func" }

// identifier returns the name by which other code uses d.
func (d declaration) identifier() string { return d.name[strings.LastIndex(d.name, ".")+1:] }

func (p part) place() string {
	if p.at == 0 {
		return p.file
	}
	return fmt.Sprintf("%s:%d", p.file, p.at)
}

func (l line) equals(other line) bool { return slices.Equal(l.tokens, other.tokens) }

func mentions(lines []line, d declaration) bool {
	return slices.ContainsFunc(lines, func(l line) bool { return slices.Contains(l.tokens, d.identifier()) })
}

// compare returns the declarations in which a file differs from b, if it is a step's Go file.
func (b Baseline) compare(file string) (parts []part) {
	if !strings.HasPrefix(file, "steps/") || path.Ext(file) != ".go" {
		return nil
	}
	ours, _ := declarationsIn(file, b.textOf(file)) // a new file has none
	theirs, err := read(b.root, file)
	if err != nil { // the compiler will explain
		return nil
	}
	for _, d := range theirs {
		var old declaration
		if i := slices.IndexFunc(ours, func(o declaration) bool { return o.name == d.name }); i >= 0 {
			old = ours[i]
			ours = slices.Delete(ours, i, i+1)
		}
		if !slices.EqualFunc(old.lines, d.lines, line.equals) {
			parts = append(parts, difference(old, d))
		}
	}
	for _, gone := range ours {
		parts = append(parts, part{declaration: gone})
	}
	return parts
}

// GoneFunctions returns the functions and methods that a step's Go file has lost since b.
func (b Baseline) GoneFunctions(file string) (names []string) {
	for _, p := range b.compare(file) {
		if p.at == 0 && p.isFunction() {
			names = append(names, p.identifier())
		}
	}
	return names
}

// readNeighbours notes all that a package declares, outside its tests.
func (c *Change) readNeighbours(dir string) {
	entries, _ := os.ReadDir(filepath.Join(c.root, dir)) // a package that is gone has none
	for _, entry := range entries {
		if isSource(entry.Name()) {
			declared, _ := read(c.root, path.Join(dir, entry.Name())) // the other files will do
			c.neighbours = append(c.neighbours, declared...)
		}
	}
}

// difference compares two versions of a declaration.
func difference(old, d declaration) part {
	first := min(commonStart(old.lines, d.lines), len(d.lines)-1)
	return part{d, differing(old.lines, d.lines), d.lines[first].number, withoutAmounts(old) == withoutAmounts(d)}
}

// commonStart counts the lines with which both versions begin.
func commonStart(before, after []line) (n int) {
	for n < min(len(before), len(after)) && before[n].equals(after[n]) {
		n++
	}
	return n
}

// differing returns the lines that only one version has. A line that has moved counts if it is the first
// or the last to be out of place.
func differing(before, after []line) []line {
	n := commonStart(before, after)
	before, after = before[n:], after[n:]
	for len(before) > 0 && len(after) > 0 && before[len(before)-1].equals(after[len(after)-1]) {
		before, after = before[:len(before)-1], after[:len(after)-1]
	}
	return slices.Concat(unmatched(after, before), unmatched(before, after))
}

// unmatched returns the first and the last of lines, and those between that others lack.
func unmatched(lines, others []line) (found []line) {
	for i, l := range lines {
		if i == 0 || i == len(lines)-1 || !slices.ContainsFunc(others, l.equals) {
			found = append(found, l)
		}
	}
	return found
}

// read returns what a file of the working copy declares, which is nothing if it is gone.
func read(root, file string) ([]declaration, error) {
	text, err := saved.ReadFile(filepath.Join(root, file))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return declarationsIn(file, string(text))
}

func declarationsIn(file, text string) (all []declaration, err error) {
	positions := token.NewFileSet()
	parsed, err := parser.ParseFile(positions, file, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	add := func(name string, n ast.Node) {
		from, to := positions.Position(n.Pos()), positions.Position(n.End())
		all = append(all, declaration{file, name, linesOf(text[from.Offset:to.Offset], from.Line)})
	}
	ast.Inspect(parsed, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			add(zoo.NameOf(n), n)
		case *ast.TypeSpec:
			add(n.Name.Name, n)
		case *ast.ValueSpec:
			add(n.Names[0].Name, n)
		default:
			return true
		}
		return false
	})
	return all, nil
}

// linesOf splits code, which begins in the line first, into tokens.
func linesOf(code string, first int) (lines []line) {
	file := token.NewFileSet().AddFile("", -1, len(code))
	var s scanner.Scanner
	s.Init(file, []byte(code), nil, 0)
	for {
		at, kind, text := s.Scan()
		switch {
		case kind == token.EOF:
			return lines
		case text == "\n": // a semicolon that the scanner has put in
			continue
		case text == "":
			text = kind.String()
		}
		if number := first + file.Line(at) - 1; len(lines) == 0 || lines[len(lines)-1].number != number {
			lines = append(lines, line{number: number})
		}
		last := &lines[len(lines)-1]
		last.tokens = append(last.tokens, text)
	}
}
