package mistakes

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
)

// hunk is a change to one place in a file.
type hunk struct {
	file  string
	at    int      // the number of its @@ line in the diff
	lines []string // each begins with a space, a minus or a plus
}

// parse reads the text of a diff.
func parse(folder, name, text string) (Diff, error) {
	d := Diff{Folder: folder, Name: name}
	text = strings.TrimRight(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
	for i, line := range strings.Split(text, "\n") {
		var err error
		switch {
		case strings.HasPrefix(line, "@@"):
			err = d.beginHunk(line, i+1)
		case d.hunks != nil:
			err = d.hunks[len(d.hunks)-1].add(line)
		case line != "":
			err = d.readHeader(line)
		}
		if err != nil {
			return Diff{}, fmt.Errorf("%s:%d: %w", d.File(), i+1, err)
		}
	}
	if d.Title == "" || d.On == "" {
		return Diff{}, fmt.Errorf(`%s:1: the header needs a line "Title: A sentence." and a line such as "On: 08"`, d.File())
	}
	return d, nil
}

func (d *Diff) readHeader(line string) error {
	key, value, _ := strings.Cut(line, ":")
	value = strings.TrimSpace(value)
	switch key {
	case "Title":
		d.Title = value
	case "On":
		d.On = value
	case "Takes":
		d.Takes = append(d.Takes, strings.Fields(value)...)
	case "With":
		d.With = append(d.With, strings.Fields(value)...)
	case "Red":
		d.Red = append(d.Red, Red{Test: value})
	case "Checker", "Saw", "Hint", "Needs":
		if d.Red == nil {
			return fmt.Errorf(`put a line "Red: TEST" before %s`, key)
		}
		return d.Red[len(d.Red)-1].read(key, value)
	default:
		return fmt.Errorf(`%q is none of Title, On, Takes, With, Red, Checker, Saw, Hint and Needs; a hunk begins like "@@ wal.go @@"`, key)
	}
	return nil
}

func (r *Red) read(key, value string) error {
	switch key {
	case "Checker":
		r.Checkers = append(r.Checkers, value)
	case "Saw":
		r.Saw = value
	case "Hint":
		r.Hint = value
	case "Needs":
		if value != "power" {
			return errors.New(`write "Needs: power", or leave the line out`)
		}
		r.NeedsPower = true
	}
	return nil
}

func (d *Diff) beginHunk(line string, at int) error {
	words := strings.Fields(line)
	if len(words) != 3 || words[2] != "@@" || !filepath.IsLocal(words[1]) {
		return errors.New(`a hunk begins with the name of a file in the store, as in "@@ wal.go @@"`)
	}
	d.hunks = append(d.hunks, hunk{file: words[1], at: at})
	return nil
}

func (h *hunk) add(line string) error {
	if line == "" { // editors drop the space
		line = " "
	}
	if !strings.ContainsAny(line[:1], " -+") {
		return errors.New("a line of a hunk begins with a space, a minus or a plus")
	}
	h.lines = append(h.lines, line)
	return nil
}
