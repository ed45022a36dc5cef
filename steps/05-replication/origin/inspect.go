package origin

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/05-replication/node"
)

// These errors say how a directory differs from the state in which its node left it. inspect stores one in state.change.
var (
	errCopy        = errors.New("the directory is a copy (or on a file system that renumbers its inodes, such as FAT)")
	errChanged     = errors.New("the log's files have changed since the node stopped")
	errNoMark      = errors.New(`the directory has a log but no file "origin" that belongs to it, as from an older release`)
	errDamagedMark = errors.New(`the file "origin" or "stopped" is damaged`)
)

// errNoNode is the error for a directory that has a log, but neither the file "origin" nor "epoch".
var errNoNode = errors.New(`this directory belongs to step 04, or has lost its files "epoch" and "origin": use that step to open it, or choose another directory`)

// state describes a node's directory, as inspect has found it.
type state struct {
	mark
	hasMark  bool
	hasEpoch bool
	sizes    map[string]int64 // the present size of each journal file and snapshot
	stopped  map[string]int64 // the sizes of those files when the node last stopped cleanly; nil if the node has started since
	change   error            // how the directory has changed since the node or Restore last used it, such as errCopy; nil if it has not
}

// isEmpty reports whether the directory has no data. A directory also counts as empty if its node has started but
// has not joined a cluster yet (NoHistory).
func (s state) isEmpty() bool { return (len(s.sizes) == 0 && !s.hasEpoch) || s.History == NoHistory }

// hasEntries reports whether the log has any entries.
func (s state) hasEntries() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(s.sizes)), func(size int64) bool { return size > journal.EmptySize })
}

// inspect reads a directory, and compares it with its file "origin" to detect whether it was copied or changed.
func inspect(d Disk) (s state, err error) {
	names, err := d.List()
	if err != nil {
		return s, err
	}
	s.hasEpoch = slices.Contains(names, node.EpochFile)
	if s.sizes, err = logSizes(d); err != nil {
		return s, err
	}

	switch err := s.readMark(d); {
	case errors.Is(err, fs.ErrNotExist), s.History == NoHistory && s.hasEntries(): // "origin" is missing, or says that the node is empty although there are entries, which someone must have copied in
		if s.History == NoHistory {
			s.stopped = nil
		}
		s.mark = mark{Stamp: s.Stamp}
		s.change = errNoMark
		return s, nil
	case errors.Is(err, node.ErrMalformed):
		s.change = errDamagedMark
		return s, nil
	case err != nil:
		return s, err
	}
	s.hasMark = true

	// In the oldest format, the file "origin" itself holds the sizes of the log's files at the last stop. A node that
	// starts on such a directory creates the file "stamp-a", and then rewrites "origin" in the new format. If the disk
	// is full, the rewrite can fail. The old "origin" then remains beside "stamp-a", and its sizes are out of date.
	hasStarted := s.Stamp == "" && slices.Contains(names, stampA)

	now, err := d.Identify(cmp.Or(s.Stamp, markFile))
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return s, err
	case err != nil || !s.Identity.matches(now):
		s.change = errCopy
	case s.stopped != nil && !hasStarted && !maps.Equal(s.sizes, s.stopped):
		s.change = errChanged
	}
	return s, nil
}

// readMark reads the files "origin" and "stopped" into s. A directory in the oldest format has only "origin", which
// then also holds the sizes of the log's files. That format detects a copied directory by the inode of "origin"
// itself, whereas the current format uses the inode of a separate stamp file.
func (s *state) readMark(d Disk) error {
	var stored struct {
		mark
		Stopped map[string]int64 `json:"stopped"`
	}
	markErr := node.LoadJSON(d, markFile, &stored)
	s.mark, s.stopped = stored.mark, stored.Stopped
	if isFirstFormat := markErr == nil && s.Stamp == ""; isFirstFormat {
		return nil
	}

	stoppedErr := node.LoadJSON(d, stoppedFile, &s.stopped)
	if errors.Is(stoppedErr, fs.ErrNotExist) {
		stoppedErr = nil
	}
	return cmp.Or(markErr, stoppedErr)
}

// checkContents returns an error if the directory is unusable: no node can start on it, and it cannot be restored
// as a backup, even with -force.
func (s state) checkContents() error {
	if errors.Is(s.change, errNoMark) && !s.hasEpoch {
		return errNoNode
	}
	return s.checkLeftovers()
}

// checkLeftovers returns an error if the directory holds a backup mixed with log files that are not part of the backup.
// That happens if a backup is copied over a node's old directory. If one of the leftover files were a newer
// snapshot, the node would load it instead of the backup's data.
func (s state) checkLeftovers() error {
	if !errors.Is(s.change, errCopy) || s.stopped == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(s.sizes)) {
		if _, inBackup := s.stopped[name]; !inBackup {
			return fmt.Errorf("this is a backup mixed with other files, such as %s: move this directory away, and put the backup in its place", name)
		}
	}
	return nil
}

// isUnclean reports whether the directory lacks a clean shutdown: its node crashed, or was still running when the
// directory was copied.
func (s state) isUnclean() bool {
	switch {
	case s.Token != "":
		return s.Unclean
	case errors.Is(s.change, errNoMark):
		return false // without the file "origin", nothing records how the node stopped, so assume a clean stop
	case errors.Is(s.change, errDamagedMark):
		return true
	}
	return s.stopped == nil || !maps.Equal(s.sizes, s.stopped)
}
