package real

import (
	"errors"
	"net/netip"
	"os"
	"slices"
	"syscall"
	"time"

	"zeyrho/harness/util/slicesx"
)

// member is a process as the system listed it at one moment. Its pid may be reused later, but not
// with the same time of birth.
type member struct {
	pid, parent int
	born        int64 // when it started, in the system's own unit
	halted      bool  // stopped or dead, or in a system call that must end before it can stop
}

// descendants returns every process below root, parents before their children.
func descendants(root int) []member {
	children := map[int][]member{}
	for _, m := range processesBelow(root) {
		children[m.parent] = append(children[m.parent], m)
	}
	tree := children[root]
	delete(children, root) // the table is not read in one instant, so it may hold a cycle
	for i := 0; i < len(tree); i++ {
		tree = append(tree, children[tree[i].pid]...)
		delete(children, tree[i].pid)
	}
	return tree
}

// signal sends s to m, never to a later process with the same pid. It is not an error if m has
// ended.
func (m member) signal(s syscall.Signal) error {
	p, err := os.FindProcess(m.pid) // on Linux, a handle that stays with this process
	if err != nil {
		return err
	}
	defer p.Release()
	if m.gone() {
		return nil
	}
	if err := p.Signal(s); !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	return nil
}

// gone reports whether m has ended and been waited for.
func (m member) gone() bool {
	now, ok := lookUp(m.pid)
	return !ok || now.born != m.born
}

func signalAll(members []member, s syscall.Signal) (err error) {
	for _, m := range members {
		err = errors.Join(err, m.signal(s))
	}
	return err
}

// stopAll stops every process that list returns. It looks again until none runs, because one may
// have forked in the meantime.
func stopAll(list func() []member) error {
	for {
		tree := list()
		if err := signalAll(tree, syscall.SIGSTOP); err != nil {
			return err
		}
		if !slices.ContainsFunc(tree, func(m member) bool { return !m.halted }) {
			return nil
		}
		time.Sleep(time.Millisecond)
	}
}

// servers returns the members of tree that listen on port. It leaves out those whose parent listens
// there too: they are its workers.
func servers(tree []member, port int) []member {
	listens, _ := listeners(tree, port)
	return slicesx.Filter(tree, func(m member) bool { return listens[m.pid] && !listens[m.parent] })
}

// ListensAt returns the TCP addresses at which the program's processes are seen to listen, in order. It connects
// to none of them. It sees them only on Linux, and with a subreaper.
func (p *Process) ListensAt() (all []netip.AddrPort) {
	if p.subreaper == nil {
		return nil
	}
	byPid, _ := listeningAddrs(p.subreaper.tree())
	for _, addrs := range byPid {
		all = append(all, addrs...)
	}
	slices.SortFunc(all, netip.AddrPort.Compare)
	return slices.Compact(all)
}
