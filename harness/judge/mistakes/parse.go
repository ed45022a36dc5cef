package mistakes

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"zeyrho/harness/util/hunk"
)

// parse reads the text of a diff.
func parse(folder, name, text string) (Diff, error) {
	d := Diff{Folder: folder, Name: name}
	header, hunks, err := hunk.Parse(text)
	if err != nil {
		return Diff{}, fmt.Errorf("%s:%w", d.File(), err)
	}
	for i, line := range header {
		if line == "" {
			continue
		}
		if err := d.readHeader(line); err != nil {
			return Diff{}, fmt.Errorf("%s:%d: %w", d.File(), i+1, err)
		}
	}
	for _, h := range hunks {
		if !filepath.IsLocal(h.Place) {
			return Diff{}, fmt.Errorf(`%s:%d: a hunk begins with the name of a file in the store, as in "@@ wal.go @@"`, d.File(), h.Line)
		}
	}
	d.hunks = hunks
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
