package power

import (
	"bytes"
	"encoding/gob"
	"os"
)

// savedState is what one run of a program hands on to the next, in a file next to its directory.
type savedState struct {
	WatchWrites bool         // whether the program has ever asked for writes that sync
	Inodes      []savedInode // nil unless the power stayed on
}

// savedInode is an inode in a savedState.
type savedInode struct {
	Identity        fileID // zero if the file has no name left, because its number may be used again
	Access          permissions
	Contents        contents
	Entries         map[string]int // indexes into savedState.Inodes
	Synced, Emptied bool
}

func savedStatePath(root string) string { return root + ".ledger" }

// Forget makes everything in dir count as durable at the next start. Call it after replacing the files there.
func Forget(dir string) error { return ignoreGone(os.Remove(savedStatePath(dir))) }

// takeSavedState reads and removes the saved state of a directory. It is zero if there is none.
func takeSavedState(root string) (state savedState, err error) {
	data, err := os.ReadFile(savedStatePath(root))
	if err != nil {
		return state, ignoreGone(err)
	}
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(&state); err != nil {
		return state, err
	}
	return state, os.Remove(savedStatePath(root))
}

// save writes the saved state of a directory, unless it has nothing to say.
func (state savedState) save(root string) error {
	if !state.WatchWrites && state.Inodes == nil {
		return nil
	}
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(state); err != nil {
		return err
	}
	return os.WriteFile(savedStatePath(root), data.Bytes(), 0o600)
}

// saveInodes returns what is durable, for a later disk to restore.
func (d *disk) saveInodes() (all []savedInode) {
	indexes := map[*inode]int{}
	var add func(n *inode) int
	add = func(n *inode) int {
		if i, ok := indexes[n]; ok {
			return i
		}
		a := savedInode{Access: n.currentPermissions(), Contents: n.contents, Entries: map[string]int{}, Synced: n.synced, Emptied: n.isTruncated()}
		if info, err := n.openFile.Stat(); err == nil && n.hasName() {
			a.Identity = fileIDOf(info)
		}
		for name, file := range n.entries {
			a.Entries[name] = add(file)
		}
		indexes[n] = len(all)
		all = append(all, a)
		return indexes[n]
	}
	for _, n := range d.inodes {
		add(n)
	}
	return all
}

// restore makes d treat as durable exactly what an earlier disk did. Nobody may have touched the files since.
func (d *disk) restore(saved []savedInode) error {
	if err := d.trackAllFiles(); err != nil {
		return err
	}
	inodes := make([]*inode, len(saved))
	for i, a := range saved { // a directory comes after its files
		n := d.inodes[a.Identity]
		if n == nil {
			n = &inode{access: a.Access}
		}
		inodes[i] = n
		n.contents, n.synced, n.wasEmpty, n.syncedInEarlierRun = a.Contents, a.Synced, a.Emptied, true
		n.entries = map[string]*inode{}
		for name, file := range a.Entries {
			n.entries[name] = inodes[file]
		}
		if n.openFile == nil {
			continue
		}
		if err := n.armDetector(); err != nil {
			return err
		}
	}
	return nil
}
