// Package storage checks the invariants of step 04's write-ahead log and engine.
//
// A broken invariant may take thousands of writes and an unlucky crash to reach a client. Looking
// inside finds it at once. The steps carry no hooks, so package unexported reads their fields.
// A journal of a reader's own design is not checked: its invariants are the reader's.
package storage

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/harness/util/unexported"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/journal"
)

// Engine returns an error if e, which lives on d, or its journal breaks an invariant. No call of
// Commit or Sync may be under way.
func Engine(e *durable.Engine, d *memdisk.Disk) error {
	j, stats := *unexported.Pointer[*journal.Journal](e, "journal"), e.Stats()
	if !checkable(j) {
		return nil
	}
	if uint64(stats.Last) != j.Last() {
		return fmt.Errorf("the engine says that its last entry is %d, but its journal ends with entry %d", stats.Last, j.Last())
	}
	if uint64(stats.Synced) > j.Synced() {
		return fmt.Errorf("the engine says that entry %d is safe, but its journal is synced only up to entry %d", stats.Synced, j.Synced())
	}
	return Journal(j, d)
}

// ours reports whether journal.Journal has exactly the fields whose invariants this package knows.
var ours = sync.OnceValue(func() bool {
	var names []string
	for f := range reflect.TypeFor[journal.Journal]().Fields() {
		names = append(names, f.Name)
	}
	return strings.Join(names, " ") == "disk config segments tail size next synced syncs failed buffer marks cuts"
})

// checkable reports whether j must keep the invariants that this package knows. A journal that has
// failed need not.
func checkable(j *journal.Journal) bool { return ours() && unexported.Field(j, "failed").IsZero() }

// Journal returns an error if j, which lives on d, breaks an invariant.
func Journal(j *journal.Journal, d *memdisk.Disk) error {
	if !checkable(j) {
		return nil
	}
	files, err := ReadFiles(d)
	if err != nil {
		return err
	}
	if len(files) == 0 {
		return errors.New("the journal is open, but has no file")
	}
	for _, check := range []func(*journal.Journal, []File) error{checkEnds, checkSegments, checkMarks} {
		if err := check(j, files); err != nil {
			return err
		}
	}
	return checkSynced(j, files, d)
}

func checkEnds(j *journal.Journal, files []File) error {
	first, last := files[0], files[len(files)-1]
	if j.First() != first.First || j.Last() != last.Next-1 {
		return fmt.Errorf("the journal says that it has entries %d to %d, but its files hold %d to %d", j.First(), j.Last(), first.First, last.Next-1)
	}
	if size := unexported.Field(j, "size").Int(); size != last.Size {
		return fmt.Errorf("the journal believes that %s has %d bytes, but it has %d", last.Name, size, last.Size)
	}
	return nil
}

func checkSegments(j *journal.Journal, files []File) error {
	if n := unexported.Field(j, "segments").Len(); n != len(files) {
		return fmt.Errorf("the journal knows of %d files, but has %d on the disk", n, len(files))
	}
	for i, f := range files[1:] {
		if before := files[i]; before.Next != f.First {
			return fmt.Errorf("%s ends with entry %d, but the next file begins with entry %d", before.Name, before.Next-1, f.First)
		}
	}
	return nil
}

func checkMarks(j *journal.Journal, files []File) error {
	marks := unexported.Field(j, "marks")
	previous := uint64(0)
	for i := range marks.Len() {
		entry := unexported.Field(marks.Index(i), "entry").Uint()
		at := unexported.Field(marks.Index(i), "at").Int()
		file, frame, found := Find(files, entry)
		switch {
		case entry <= previous:
			return fmt.Errorf("the journal's marks are out of order: entry %d comes after entry %d", entry, previous)
		case !found || frame.First != entry || frame.At != at:
			return fmt.Errorf("the journal has a mark for a frame with entry %d at offset %d, but no such frame is in its files", entry, at)
		case frame.First == file.First:
			return fmt.Errorf("the journal has a mark for entry %d, but the first frame of a file must have none", frame.First)
		}
		previous = entry
	}
	return nil
}

func checkSynced(j *journal.Journal, files []File, d *memdisk.Disk) error {
	if j.Synced() > j.Last() {
		return fmt.Errorf("the journal says that it is synced up to entry %d, but it ends with entry %d", j.Synced(), j.Last())
	}
	if d.GaveUpNames() { // nothing that a journal does can make those names safe
		return nil
	}
	unsynced := d.Unsynced()
	for i, f := range files {
		switch {
		case len(f.Frames) == 0 || !slices.Contains(unsynced, f.Name):
		case i < len(files)-1:
			return fmt.Errorf("%s is not synced, although a later file has been begun", f.Name)
		case j.Synced() == j.Last():
			return fmt.Errorf("the journal says that all its entries are safe, but %s or its name is not synced", f.Name)
		}
	}
	return nil
}
