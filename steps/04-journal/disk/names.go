package disk

import (
	"errors"
	"fmt"
	"os"
	"sync"
)

// names tracks the expected path of each open file, so that Sync can notice if the file was removed or
// moved. The expected path is the one at which the file was opened, or the one to which Dir.Rename has moved it.
type names struct {
	mu    sync.Mutex
	paths map[*os.File]string
}

func (n *names) add(f *os.File) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.paths[f] = f.Name()
}

func (n *names) drop(f *os.File) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.paths, f)
}

// rename renames a file, and updates its expected path if the file is open.
func (n *names) rename(from, to string) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := os.Rename(from, to); err != nil {
		return err
	}
	for f, path := range n.paths {
		if path == from {
			n.paths[f] = to
		}
	}
	return nil
}

// check returns an error that wraps ErrRemoved if f is no longer at its expected path.
func (n *names) check(f *os.File) error {
	opened, err := f.Stat()
	if err != nil {
		return err
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	named, err := os.Stat(n.paths[f])
	if errors.Is(err, os.ErrNotExist) || err == nil && !os.SameFile(opened, named) {
		return fmt.Errorf("%s: %w", n.paths[f], ErrRemoved)
	}
	return err
}
