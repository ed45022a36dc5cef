// Package origin answers: how does a directory know that it is a copy?
//
// A node on a restored backup has forgotten whatever it did after the backup, and its log cannot tell
// it so. But a copy is made of other files, with the same contents. So the directory has a mark: a file
// that holds its own inode number and time of birth. Those survive a reboot, chmod and mv, and no
// copy has them. Every start and every clean stop replaces the mark, so an old one never fits again.
//
// No program can see a file system that is rolled back in place, with its inodes.
//
// This package is no part of the lesson. What a node does with a copy is in node/fault_restored.go.
package origin

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/steps/04-journal/disk"
)

// Kind says where a directory's contents come from.
type Kind int

// The kinds of directory.
const (
	Original      Kind = iota // as its node left it; also if it has no mark yet
	Copy                      // a copy of a directory that was stopped cleanly, or an original that is out of date
	CopyOfRunning             // a copy of a directory whose node was running, or had crashed
)

// Origin is what a node knows about its directory.
type Origin struct {
	Kind Kind

	dir      *disk.Dir
	mark     mark
	replaces []string  // the places where another directory of this node may have run
	original io.Closer // the lock on the directory that this one was copied from, or nil
}

// Read finds out where d comes from, and changes nothing in it. The node is named with its cluster,
// as in "n2 of trial". The caller must close the result.
func Read(d *disk.Dir, node string) (*Origin, error) {
	m, err := readMark(d.String())
	o := &Origin{dir: d, mark: m}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		o.mark.ID = rand.Text()
	case errors.Is(err, errGarbled):
		o.Kind = CopyOfRunning // nothing says that it is not
		o.mark = mark{ID: rand.Text()}
	case err != nil:
		return nil, err
	default:
		if o.Kind, err = kindOf(d, m); err != nil {
			return nil, err
		}
	}

	if o.Kind != Original && o.mark.Node == node {
		o.mark.Generation = rand.Text()
		o.replaces = slices.Compact([]string{o.mark.Dir, d.String()})
	}
	if o.Kind != Original && o.mark.Dir != d.String() {
		o.mark.CopyOf = o.mark.Dir
	}
	o.mark.Dir = d.String()
	o.mark.Node = node
	return o, o.lockOriginal()
}

// kindOf compares d with its mark.
func kindOf(d *disk.Dir, m mark) (Kind, error) {
	now, err := identify(markPath(d.String()))
	if err != nil {
		return 0, err
	}
	files, err := logFiles(d)
	if err != nil {
		return 0, err
	}
	copied := now != m.Identity
	changed := m.Stopped != nil && !maps.Equal(files, m.Stopped)

	switch {
	case !copied && !changed && !m.isSuperseded():
		return Original, nil
	case !copied:
		return Copy, nil
	case m.Stopped == nil:
		return CopyOfRunning, nil
	case changed: // the node was started or stopped during the copying, or the copy went over newer files
		return CopyOfRunning, checkLeftovers(files, m.Stopped)
	}
	return Copy, nil
}

// checkLeftovers returns an error if there are files that the backup did not have. A newer snapshot
// among them would undo the restore on this node alone.
func checkLeftovers(files, backup map[string]int64) error {
	var leftovers []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if _, ok := backup[name]; !ok {
			leftovers = append(leftovers, name)
		}
	}
	if len(leftovers) == 0 {
		return nil
	}
	return fmt.Errorf("this is a backup mixed with other files (%.200s): move this directory away, and restore the backup in its place", strings.Join(leftovers, ", "))
}

// TakeOver records that a copy replaces its original. If it fails, the copy must not run: the original
// would be trusted if it were put back, and it lacks whatever the copy goes on to acknowledge.
func (o *Origin) TakeOver() error {
	for _, dir := range o.replaces {
		if err := o.mark.supersede(dir); err != nil {
			return fmt.Errorf("this is a copy, and cannot record that it takes over from %s: %w. "+
				"Let it write in %s, for this one start", dir, err, filepath.Dir(dir))
		}
	}
	return nil
}

// MarkRunning makes the directory an original. The caller must hold its lock, must have called TakeOver,
// and must have written down whatever follows from Kind: the next start will not find out again.
func (o *Origin) MarkRunning() error {
	o.mark.Stopped = nil
	return o.mark.write(o.dir)
}

// MarkStopped records a clean stop. The node must have been closed.
func (o *Origin) MarkStopped() error {
	lock, err := o.dir.Lock()
	if err != nil {
		return err
	}
	defer lock.Close()

	if o.mark.Stopped, err = logFiles(o.dir); err != nil {
		return err
	}
	return o.mark.write(o.dir)
}

// Close lets the original of a copy be started again.
func (o *Origin) Close() error {
	if o.original == nil {
		return nil
	}
	return o.original.Close()
}
