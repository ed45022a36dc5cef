package real

import (
	"bytes"
	"math/rand/v2"
	"os"

	"zeyrho/harness/util/slicesx"
)

// pageSize is the unit in which the system writes mapped memory to the disk, in its own time and in
// any order.
const pageSize = 4 << 10

// Film remembers the states that the pages of a file went through. From them it develops images of
// what a power loss could leave behind if nothing was ever synced: each page, independently, in any
// state it has been in.
//
// That is the contract of a mapped file, and no worse than what a disk may do. A page that is read
// during a write may be caught half written, but a disk may catch it that way, too.
//
// The file's name is assumed to be safe, which is generous: without an fsync of the directory, the
// whole file may vanish.
type Film struct {
	pages [][][]byte // each page's states, oldest first; neighbours always differ
	size  int        // the file's size at the last shot
}

// Shoot adds the present state of the file.
func (f *Film) Shoot(path string) error {
	now, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var before [][]byte // the earlier states of a new page
	if f.pages != nil {
		before = [][]byte{make([]byte, pageSize)} // the file has grown: until then it was a hole
	}
	f.size = len(now)
	now = append(now, make([]byte, pageSize-1)...) // so that the last page is whole
	for i := range len(now) / pageSize {
		if i == len(f.pages) {
			f.pages = append(f.pages, before)
		}
		page, states := now[i*pageSize:][:pageSize], f.pages[i]
		if len(states) == 0 || !bytes.Equal(states[len(states)-1], page) {
			f.pages[i] = append(states[:len(states):len(states)], page)
		}
	}
	return nil
}

// Develop writes an image of the file. rng chooses the state of each page.
func (f *Film) Develop(rng *rand.Rand, path string) error {
	var image []byte
	for _, states := range f.pages {
		image = append(image, states[rng.IntN(len(states))]...)
	}
	return os.WriteFile(path, image[:f.size], 0o644)
}

// Changed returns the number of pages that have had more than one state. These are the pages where
// a power loss has a choice.
func (f *Film) Changed() int {
	return slicesx.Count(f.pages, func(states [][]byte) bool { return len(states) > 1 })
}
