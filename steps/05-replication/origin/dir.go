package origin

import (
	"path/filepath"

	"zeyrho/steps/04-journal/disk"
)

// Dir is a real directory. It implements Disk.
type Dir struct{ *disk.Dir }

// Identify implements Disk.
func (d Dir) Identify(name string) (Identity, error) {
	return identify(filepath.Join(d.String(), name))
}
