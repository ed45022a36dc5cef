package origin

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
)

const markFile = "origin"

var errGarbled = errors.New("the mark is garbled")

// mark is what the file "origin" holds, as JSON.
type mark struct {
	Identity   identity         `json:"identity"`             // of that very file
	Stopped    map[string]int64 `json:"stopped"`              // the sizes of the log's files at a clean stop; nil from a start until then
	ID         string           `json:"id"`                   // random, and the same in all copies
	Generation string           `json:"generation,omitempty"` // random, and drawn again whenever a copy takes over: see twins.go
	Node       string           `json:"node"`                 // the node that ran here, and its cluster's name
	Dir        string           `json:"dir"`                  // where the directory was then
	CopyOf     string           `json:"copy_of,omitempty"`    // where it was copied from
}

// identity tells a file from its copies. The inode number alone would not: after rm and cp, a copy
// often gets the number that has just become free.
type identity struct {
	Inode    uint64 `json:"inode"`
	Born     int64  `json:"born"`     // in nanoseconds; 0 if the file system does not say
	Modified int64  `json:"modified"` // in nanoseconds; it changes if a copy is written over the file
}

func markPath(dir string) string { return filepath.Join(dir, markFile) }

func readMark(dir string) (m mark, err error) {
	b, err := os.ReadFile(markPath(dir))
	if err == nil && json.Unmarshal(b, &m) != nil {
		err = errGarbled
	}
	return m, err
}

// write replaces the mark in d with a new file. Once it has returned, that survives a power failure.
func (m mark) write(d *disk.Dir) error {
	return node.Replace(d, markFile, func(f disk.File) error { return m.fill(f, markPath(d.String())+".new") })
}

// fill writes the mark into f, which is the empty file at path.
func (m mark) fill(f disk.File, path string) (err error) {
	if m.Identity, err = identify(path); err != nil {
		return err
	}
	b, err := json.Marshal(m)
	if err != nil {
		return err
	}
	if err := f.Append(append(b, '\n')); err != nil {
		return err
	}
	return os.Chtimes(path, time.Time{}, time.Unix(0, m.Identity.Modified)) // writing has changed it
}

// logFiles returns the sizes of the files that hold entries. Their names begin with an index.
func logFiles(d *disk.Dir) (map[string]int64, error) {
	dir := os.DirFS(d.String())
	names, err := fs.Glob(dir, "0*")
	if err != nil {
		return nil, err
	}

	sizes := map[string]int64{}
	for _, name := range names {
		info, err := fs.Stat(dir, name)
		if err != nil {
			return nil, err
		}
		sizes[name] = info.Size()
	}
	return sizes, nil
}
