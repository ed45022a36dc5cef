package mistakes

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/util/hunk"
	"zeyrho/harness/util/textfile"
)

// Source holds the files of a store, by their names.
type Source map[string]string

// goMod is the go.mod of a reader who began with the last release. She copies our stages, so they must compile with it.
const goMod = "module store\n\ngo 1.26\n"

// Load returns a store: a diff, or a folder in solutions/from-scratch. root is the root of the repository.
func Load(root, name string) (Source, error) { return load(root, name, nil) }

// load is Load for a store that the diffs in above build on.
func load(root, name string, above []string) (Source, error) {
	solutions := filepath.Join(root, "solutions", "from-scratch")
	if info, err := os.Stat(filepath.Join(solutions, name)); err == nil && info.IsDir() {
		return readFolder(filepath.Join(solutions, name))
	}
	d, err := Named(name)
	if err != nil {
		return nil, err
	}
	if slices.Contains(above, name) {
		return nil, fmt.Errorf("%s builds on itself", d.File())
	}
	source, err := load(root, d.On, append(above, name))
	if err != nil {
		return nil, fmt.Errorf("%s is on %s: %w", d.File(), d.On, err)
	}
	for _, file := range d.Takes {
		if err := source.take(filepath.Base(file), filepath.Join(solutions, file)); err != nil {
			return nil, fmt.Errorf("%s: %w", d.File(), err)
		}
	}
	for _, name := range append(slices.Clone(d.With), name) {
		part, err := Named(name)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", d.File(), err)
		}
		if err := part.apply(source); err != nil {
			return nil, err
		}
	}
	return source, nil
}

func readFolder(dir string) (Source, error) {
	source := Source{"go.mod": goMod}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		return source.take(name, filepath.Join(dir, name))
	})
	return source, err
}

// take adds a file from the disk to s, under a name.
func (s Source) take(name, file string) error {
	text, err := os.ReadFile(file)
	s[name] = string(text)
	return err
}

// Write makes dir a reader's folder that holds s.
func (s Source) Write(dir string) error {
	for name, text := range s {
		if err := textfile.Write(filepath.Join(dir, name), text); err != nil {
			return err
		}
	}
	return nil
}

// apply adds d's own files, and makes the changes of its own hunks.
func (d Diff) apply(s Source) error {
	for name, text := range d.adds {
		if s[name] != "" {
			return fmt.Errorf("%s: the store already has a file %s: change it with a hunk", d.File(), name)
		}
		s[name] = text
	}
	for _, h := range d.hunks {
		lines := slices.Collect(strings.Lines(s[h.Place]))
		start, err := find(h, lines)
		if err != nil {
			return fmt.Errorf("%s:%w", d.File(), err)
		}
		s[h.Place] = strings.Join(slices.Concat(lines[:start], change(h, lines[start:])), "")
	}
	return nil
}

// change returns what h makes of rest, the lines from its place on.
// A comment in h stands for the whole comment that the file has there, whatever its words and its length.
func change(h hunk.Hunk, rest []string) (changed []string) {
	for _, line := range h.Lines {
		sign, text := line[0], line[1:]
		if sign == '+' {
			changed = append(changed, text+"\n")
			continue
		}
		end := leadingComments(h.Place, rest)
		if !isComment(h.Place, text) {
			end++ // a line takes the comment above it along
		}
		if sign != '-' {
			changed = append(changed, rest[:end]...)
		}
		rest = rest[end:]
	}
	return append(changed, rest...)
}

// find returns the index of the line at which h applies. Its error begins with the number of a line in the diff.
func find(h hunk.Hunk, lines []string) (int, error) {
	var numbers []int // the indexes of the lines that are not comments
	var code []string // those lines, as they are compared
	var starts []int  // where in code the lines that go or stay have matched so far
	for i, line := range lines {
		if !isComment(h.Place, line) {
			starts = append(starts, len(code))
			numbers = append(numbers, i)
			code = append(code, codeOf(h.Place, line))
		}
	}
	matched, beginsWithComment := 0, false
	for i, line := range h.Lines {
		if line[0] == '+' {
			continue
		}
		if isComment(h.Place, line[1:]) {
			beginsWithComment = beginsWithComment || matched == 0
			continue
		}
		want := codeOf(h.Place, line[1:])
		starts = slices.DeleteFunc(starts, func(start int) bool {
			return start+matched >= len(code) || code[start+matched] != want
		})
		if len(starts) == 0 {
			return 0, fmt.Errorf("%d: %s does not have this line at this place: %s", h.Line+1+i, h.Place, strings.TrimSpace(line[1:]))
		}
		matched++
	}
	switch {
	case matched == 0 && beginsWithComment:
		return 0, fmt.Errorf("%d: a comment does not say where this hunk belongs: add a line of code that stays", h.Line)
	case matched == 0:
		return len(lines), nil
	case len(starts) > 1:
		return 0, fmt.Errorf("%d: this hunk fits %s at line %d and at line %d: add a line that stays", h.Line, h.Place, numbers[starts[0]]+1, numbers[starts[1]]+1)
	}
	start := numbers[starts[0]]
	for beginsWithComment && start > 0 && isComment(h.Place, lines[start-1]) {
		start--
	}
	return start, nil
}
