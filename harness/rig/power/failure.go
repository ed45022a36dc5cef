package power

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"zeyrho/harness/rig/cause"
)

// This file rewrites a directory as a power failure would leave it.

// dirEntry is one name in a directory. Either of its files may be nil.
type dirEntry struct {
	path        string
	liveFile    *inode // the file that has the name now
	durableFile *inode // the file that had it at the directory's last sync

	mayEndEmpty bool // whether a power failure may leave an empty file where there were durable contents
}

// dirEntries returns every name that a file has now, or would have after a power failure.
func (d *disk) dirEntries() ([]dirEntry, error) {
	var all []dirEntry
	err := d.walk(func(path string, dir *inode) error {
		if !dir.access.Mode.IsDir() {
			return nil
		}
		live, err := d.filesIn(path)

		names := slices.AppendSeq(slices.Collect(maps.Keys(live)), maps.Keys(dir.entries))
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			s := dirEntry{path: filepath.Join(path, name), liveFile: live[name], durableFile: dir.entries[name]}
			s.mayEndEmpty = s.couldEndEmpty()
			all = append(all, s)
		}
		return err
	})
	return all, err
}

// couldEndEmpty works out s.mayEndEmpty. It looks at other names too, so it must come before any of them fails.
func (s dirEntry) couldEndEmpty() bool {
	if s.liveFile == nil || s.durableFile == nil {
		return false
	}
	if s.liveFile != s.durableFile && s.durableFile.hasName() { // it was moved away, and that is undone as a whole
		return false
	}
	return s.liveFile.isTruncated() || !s.liveFile.synced
}

// loseUnsyncedData leaves in the directory only what is durable, and returns the losses. Nobody else may be using the
// files.
func (d *disk) loseUnsyncedData(how Ending) (losses []Loss, err error) {
	all, err := d.dirEntries()
	if err != nil {
		return nil, err
	}

	for _, s := range all {
		loss, err := s.revertToDurable(how)
		if err != nil {
			return nil, err
		}
		if loss.Cause != "" {
			name, _ := filepath.Rel(d.root, s.path) // it is below the root
			losses = append(losses, loss.of(name, name))
		}
	}
	return losses, nil
}

// revertToDurable puts the durable contents under the name and returns the loss, which is zero if nothing is lost.
func (s dirEntry) revertToDurable(how Ending) (Loss, error) {
	if s.durableFile == nil {
		return Loss{cause.LostName, "is gone: its directory was not synced after the file got this name"}, os.Remove(s.path)
	}
	if s.liveFile == nil {
		return Loss{cause.LostRemoval, "is back: its directory was not synced after the file was removed or renamed"}, s.replaceFile(s.durableFile, s.durableFile.contents)
	}

	var now contents
	switch err := now.update(s.liveFile.openFile, wholeFile); {
	case err != nil:
		return Loss{}, err
	case s.mayEndEmpty && now.Size == 0:
		return Loss{}, nil
	case s.mayEndEmpty && s.liveFile.isTruncated():
		return Loss{cause.LostByRewrite, "is empty: it was overwritten in place, and the power failed before the new contents were synced"}, s.replaceFile(s.liveFile, contents{})
	case s.mayEndEmpty:
		return Loss{cause.LostContents, fmt.Sprintf("is empty: its name reached the disk, but its %d bytes were never synced", now.Size)}, s.replaceFile(s.liveFile, contents{})
	case s.liveFile != s.durableFile:
		return Loss{cause.LostName, "is the earlier file of that name again: its directory was not synced after the file was replaced"}, s.replaceFile(s.durableFile, s.durableFile.contents)
	case now.equal(s.durableFile.contents):
		return Loss{}, nil
	}
	left, loss := s.durableFile.afterPowerFailure(now, how)
	return loss, s.replaceFile(s.durableFile, left)
}

// sectorSize is the unit that a disk writes as a whole.
const sectorSize = 512

// afterPowerFailure returns what is left of a file that has changed since its last sync, and now holds now.
func (n *inode) afterPowerFailure(now contents, how Ending) (contents, Loss) {
	durable := n.contents
	added := now.Size - durable.Size
	sector := byteRange{durable.Size, (durable.Size/sectorSize + 1) * sectorSize}
	torn := how != WritesLost && added > 1 && now.extends(durable)

	switch {
	case torn && how == WritesBlank && sector.from < sector.to-1:
		left := now.resized(min(now.Size, sector.to-1))
		return left.zeroed(byteRange{sector.from, left.Size}), Loss{cause.LostPart, fmt.Sprintf("ends in %d zeros: its new length has reached the disk, but nothing of the unsynced write", left.Size-sector.from)}
	case torn && how == WritesHoled && sector.to < now.Size:
		return now.zeroed(sector), Loss{cause.LostPart, fmt.Sprintf("has %d zeros from byte %d on: one sector of an unsynced write is missing, and the later ones are there", sector.to-sector.from, sector.from)}
	case torn:
		return now.resized(durable.Size + added/2), Loss{cause.LostPart, fmt.Sprintf("ends in a torn write: it has %d of the %d bytes that were being synced", added/2, added)}
	case n.syncedInEarlierRun:
		return durable, Loss{cause.LostInherited, "has lost what was written before the last kill -9: it was not synced then, nor after the restart"}
	case added > 0:
		return durable, Loss{cause.LostWrites, fmt.Sprintf("has lost its last %d bytes: they were written, but not synced", added)}
	}
	return durable, Loss{cause.LostWrites, "has lost its changes since the last sync"}
}

// replaceFile puts a new file under the name, with the owner and the permissions of like.
func (s dirEntry) replaceFile(like *inode, c contents) error {
	a := like.currentPermissions()
	if err := ignoreGone(os.Remove(s.path)); err != nil {
		return err
	}
	if err := createFile(s.path, a.Mode, c); err != nil {
		return err
	}
	_ = os.Lchown(s.path, a.User, a.Group) // only root may, and only for root can the owner differ
	return nil
}
