package origin

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"zeyrho/steps/04-journal/disk"
)

// Dir is a real directory. It implements Disk.
type Dir struct{ *disk.Dir }

// Identify implements Disk.
func (d Dir) Identify(name string) (Identity, error) {
	return identify(filepath.Join(d.String(), name))
}

// OpenDirs opens the existing directories at paths, each only once.
func OpenDirs(paths ...string) (dirs []Disk, err error) {
	var seen []string
	for _, path := range paths {
		if _, err := os.Stat(path); err != nil { // OpenDir would create it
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
