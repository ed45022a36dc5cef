// Package origin answers: how does a directory know that it is a copy?
//
// A node on a restored backup has forgotten whatever it did after the backup, and its log cannot tell
// it so. But a copy is made of other files, with the same contents. So the directory has a mark: a file
// that holds its own inode number and time of birth. Those survive a reboot, chmod and mv, and no
// copy has them. Every start and every clean stop replaces the mark, so an old one never fits again.
//
// No program can see a file system that is rolled back in place, with its inodes.
//
// This package is no part of the lesson. What a node does with a copy is in node/replica_restored.go.
package origin

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"zeyrho/steps/04-journal/disk"
)

// Kind says where a directory's contents come from.
type Kind int

// The kinds of directory.
const (
	Original      Kind = iota // as its node left it; also if it has no mark yet
	Copy                      // a copy of a directory that was stopped cleanly, or one whose log was changed since its stop
	CopyOfRunning             // a copy of a directory whose node was running, or had crashed
)

// Origin is what a node knows about its directory.
type Origin struct {
	Kind Kind

	dir      *disk.Dir
	mark     mark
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
	case !copied && !changed:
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

// lockOriginal keeps a copy and its original from running at once under the same name. Each has the
// addresses of the other's peers, who could not tell the two apart.
func (o *Origin) lockOriginal() error {
	path := o.mark.CopyOf
	if path == "" || path == o.mark.Dir {
		return nil
	}
	theirs, err := readMark(path)
	isTwin := err == nil && theirs.ID == o.mark.ID && theirs.Node == o.mark.Node
	if !isTwin {
		return nil
	}

	d, err := disk.OpenDir(path)
	if err == nil {
		o.original, err = d.Lock()
	}
	if errors.Is(err, disk.ErrLocked) {
		return fmt.Errorf("this is a copy of %s, which is in use. Stop that node or, to try a backup, start every node of the copy with another name, such as -cluster trial", path)
	}
	return nil // an original that cannot be locked cannot be started either
}

// MarkRunning makes the directory an original. The caller must hold its lock, and must have written
// down whatever follows from Kind: the next start will not find out again.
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
