// Package fresh deletes a step's data, for make fresh-N.
//
// It deletes the data that run-N would open, and nothing that lies next to it, such as a backup.
// It holds the store's locks while it does so, and deletes nothing if a store is running.
package fresh

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/support/place"
)

// CheckGroup returns an error unless run-N can start this group of a step, such as "08".
// An empty group means the step's only cluster.
func CheckGroup(step, group string) error {
	if group == "" || step == "08" && (group == "a" || group == "b") {
		return nil
	}
	return errors.New("only step 8 has groups: GROUP=a and GROUP=b")
}

// checkAcks returns an error unless the three nodes of a new cluster can start with this value of ACKS, which may be empty.
func checkAcks(step, acks string) error {
	disks, _ := strconv.Atoi(acks) // 0 if it is not a number
	switch {
	case acks == "":
		return nil
	case step != "05" && step != "06":
		return errors.New("only steps 5 and 6 take ACKS. Nothing was deleted")
	case acks == "async", acks == "majority", acks == "all", 1 <= disks && disks <= 3:
		return nil
	}
	return fmt.Errorf("ACKS=%s: it must be async, majority, all, or 1 to 3 disks. Nothing was deleted", acks)
}

// Remove deletes the data of a step, such as "08", or of one of its groups. It tells out what it deleted.
// It deletes nothing if run-N would then refuse the group or acks.
func Remove(step, group, acks string, out io.Writer) error {
	if err := errors.Join(CheckGroup(step, group), checkAcks(step, acks)); err != nil {
		return err
	}
	paths := dataOf(step, group)
	var held locks
	defer held.release()
	for _, path := range paths {
		err := held.take(path)
		if errors.Is(err, disk.ErrLocked) {
			return fmt.Errorf("a store is still running in %s: stop it first. Nothing was deleted", path)
		}
		if err != nil {
			return fmt.Errorf("lock %s: %w. Nothing was deleted", path, err)
		}
	}
	for _, path := range paths {
		if err := os.RemoveAll(path); err != nil {
			return err
		}
		fmt.Fprintln(out, "removed:", path)
	}
	return nil
}

// dataOf returns the existing paths in which run-N looks for its data. There can be two: a step falls
// back on the temporary directory if it finds data only there; see place.Default.
func dataOf(step, group string) []string {
	name, extension := step, ""
	switch {
	case step == "01" || step == "03": // they keep everything in memory
		return nil
	case step == "02":
		extension = ".kv"
	case group != "":
		name += "-" + group
	}
	usual, _ := place.Default(name, extension)
	paths := slices.Compact([]string{usual, place.Temporary(name, extension)})
	return slices.DeleteFunc(paths, func(path string) bool {
		_, err := os.Lstat(path)
		return errors.Is(err, fs.ErrNotExist)
	})
}

// locks are the locks that keep stores away from the data until it is gone.
type locks []io.Closer

// take locks the data at path. It returns disk.ErrLocked if a store is using any of it.
func (l *locks) take(path string) error {
	if filepath.Ext(path) == ".kv" {
		return l.takeFile(path)
	}
	if err := l.takeDir(path); err != nil {
		return err
	}
	// A node that was started by hand locks only its own directory, below its cluster's.
	nodes, _ := fs.Glob(os.DirFS(path), "*/lock") // the pattern is valid
	for _, node := range nodes {
		if err := l.takeDir(filepath.Join(path, filepath.Dir(node))); err != nil {
			return err
		}
	}
	return nil
}

func (l *locks) takeDir(path string) error {
	dir, err := disk.OpenDir(path)
	if err != nil {
		return err
	}
	lock, err := dir.Lock()
	if err != nil {
		return err
	}
	*l = append(*l, lock)
	return nil
}

// takeFile takes the lock that step 02's shells share; see steps/02-concurrency/command.
func (l *locks) takeFile(path string) error {
	f, err := os.OpenFile(path+".lock", os.O_RDONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	*l = append(*l, f)
	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return disk.ErrLocked
	}
	return err
}

func (l *locks) release() {
	for _, lock := range *l {
		_ = lock.Close() // nothing was written to it
	}
}
