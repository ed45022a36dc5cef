package node

import (
	"errors"

	"zeyrho/steps/04-journal/disk"
)

// Create creates a file, replacing any leftover file of that name.
func Create(d disk.Disk, name string) (disk.File, error) {
	d.Remove(name) // if that fails, the next line does, too
	return d.Create(name)
}

// Replace replaces a file in one step. It calls fill with the new file, which is called name.new until
// it is complete. Once Replace has returned, the new contents survive a power failure.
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
