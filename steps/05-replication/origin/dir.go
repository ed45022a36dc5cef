package origin

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"zeyrho/steps/04-journal/disk"
)

// Dir implements Disk for a directory in the real file system.
type Dir struct{ *disk.Dir }

// Identify implements Disk.
func (d Dir) Identify(name string) (Identity, error) {
	return identify(filepath.Join(d.String(), name))
}

// OpenDirs opens the directories at paths, which must exist. It skips a directory that is listed a second time.
func OpenDirs(paths ...string) (dirs []Disk, err error) {
	var seen []string
	for _, path := range paths {
		if _, err := os.Stat(path); err != nil { // check first, because disk.OpenDir would create a missing directory
			return nil, fmt.Errorf("%w. If that node has no backup, leave it out, and start it on an empty directory", err)
		}
		d, err := disk.OpenDir(path)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(seen, d.String()) {
			seen = append(seen, d.String())
			dirs = append(dirs, Dir{d})
		}
	}
	return dirs, nil
}
