package power

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
)

// Recording is what one start of a program has done to its files, change by change. A Supply writes it
// into a file (see Supply.Record), from which another process reads it.
type Recording struct {
	path    string
	offset  int64 // how much of the file has been read
	changes []change
}

// NewRecording returns the recording in the file at path. It is empty until Update is called.
func NewRecording(path string) *Recording { return &Recording{path: path} }

// Len returns the number of changes that have been read.
func (r *Recording) Len() int { return len(r.changes) }

// Update reads the changes that are new in the file. After an error, the recording is incomplete.
func (r *Recording) Update() error {
	f, err := os.Open(r.path)
	if err != nil {
		return err
	}
	defer f.Close()
	data, err := io.ReadAll(io.NewSectionReader(f, r.offset, maxOffset))
	if err != nil {
		return err
	}

	for line := range bytes.Lines(data[:bytes.LastIndexByte(data, '\n')+1]) {
		var c change
		if err := json.Unmarshal(line, &c); err != nil {
			return err
		}
		if c.Kind == recorderFailed {
			return errors.New(c.Text)
		}
		r.changes = append(r.changes, c)
		r.offset += int64(len(line))
	}
	return nil
}

// change is the effect of one call.
type change struct {
	Kind changeKind
	Text string // names the call, such as "the rename of `a` to `b`"
	Path string // the file's path at that time, from the root

	File    fileNumber       `json:",omitzero"` // unless Kind is namesChanged
	Names   []nameChange     `json:",omitzero"` // namesChanged: they reach the disk together
	OldSize int64            `json:",omitzero"`
	Size    int64            `json:",omitzero"`
	Sectors map[int64][]byte `json:",omitzero"` // written: the sectors that differ, by offset
	Covers  int              `json:",omitzero"` // synced: how many changes had been made when the sync began
}

type changeKind int

const (
	namesChanged   changeKind = iota // a file was created, linked, renamed or removed
	written                          // its contents have changed, or it has grown
	truncated                        // it has shrunk
	synced                           // a sync of it has returned
	recorderFailed                   // Text says why the recording ends here
)

// fileNumber identifies a file or a directory within a recording.
type fileNumber int

const (
	allFiles fileNumber = iota - 1 // what sync(2) syncs
	noFile
	rootDir
)

// fileName is a name in a directory.
type fileName struct {
	Dir  fileNumber
	Name string
}

// nameChange gives a name to a file, or removes the name if File is noFile.
type nameChange struct {
	fileName
	File  fileNumber
	Mode  fs.FileMode
	IsNew bool // whether the file has had no name before
}
