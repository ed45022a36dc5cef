package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"

	"zeyrho/steps/04-journal/disk"
)

// Create creates a file, replacing any leftover file of that name.
func Create(d disk.Disk, name string) (disk.File, error) {
	d.Remove(name) // the error is ignored: if the file is still there, d.Create fails
	return d.Create(name)
}

// Replace replaces a file atomically. It calls the function fill to write a temporary file, whose name ends
// in ".new", and then renames that file. Once Replace has returned, the new contents survive a power failure.
func Replace(d disk.Disk, name string, fill func(disk.File) error) error {
	temporary := name + ".new"
	f, err := Create(d, temporary)
	if err != nil {
		return err
	}
	if err := errors.Join(fill(f), f.Sync(), f.Close()); err != nil {
		return err
	}

	if err := d.Rename(temporary, name); err != nil {
		return err
	}
	return d.SyncDir()
}

// ErrMalformed is wrapped by the error that LoadJSON returns if it cannot decode the file.
var ErrMalformed = errors.New("malformed")

// SaveJSON replaces a file with the JSON of v, as Replace does.
func SaveJSON(d disk.Disk, name string, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return Replace(d, name, func(f disk.File) error { return f.Append(append(text, '\n')) })
}

// LoadJSON decodes the JSON in the named file into v. It is the counterpart of SaveJSON.
func LoadJSON(d disk.Disk, name string, v any) error {
	f, err := d.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()

	text, err := io.ReadAll(io.NewSectionReader(f, 0, math.MaxInt64))
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, v); err != nil {
		return fmt.Errorf("the file %q is %w: %v", name, ErrMalformed, err)
	}
	return nil
}
