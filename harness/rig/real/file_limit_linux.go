package real

import (
	"errors"
	"fmt"

	"golang.org/x/sys/unix"
)

// LimitFiles forbids a running program, and every process it has started, to write beyond the
// given offset in any file. From then on the program may end by itself.
func (p *Process) LimitFiles(bytes int) error {
	if p.subreaper == nil {
		return fmt.Errorf("the harness does not follow the processes of %s", p.Name)
	}
	p.MayEnd = true
	limit := unix.Rlimit{Cur: uint64(bytes), Max: uint64(bytes)}
	for _, m := range p.subreaper.tree() {
		if err := unix.Prlimit(m.pid, unix.RLIMIT_FSIZE, &limit, nil); err != nil && !errors.Is(err, unix.ESRCH) {
			return fmt.Errorf("the limit cannot be set for process %d while it runs: %w", m.pid, err)
		}
	}
	return nil
}
