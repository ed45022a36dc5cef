package real

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Halted reports whether the program cannot run: it has ended or is stopped, or its disk keeps it waiting.
func (p *Process) Halted() bool {
	if p.Ended() {
		return true
	}
	isHalted := func(m member) bool { return m.halted }
	if p.subreaper != nil && !slices.ContainsFunc(p.subreaper.tree(), isHalted) {
		return false // finding the servers would cost far more: the kernel walks through all its sockets
	}
	return slices.ContainsFunc(p.servers(), isHalted)
}

// servers returns the processes that listen on Port. Without a subreaper, that is taken to be the first.
func (p *Process) servers() []member {
	if p.subreaper != nil {
		return servers(p.subreaper.tree(), p.Port)
	}
	if first, ok := lookUp(p.Pid()); ok {
		return []member{first}
	}
	return nil
}

// innermost returns the processes that listen on Port or, if none does, those without children. The others are launchers.
func (p *Process) innermost() []member {
	if found := p.servers(); len(found) > 0 || p.subreaper == nil {
		return found
	}
	tree := p.subreaper.tree()
	return slices.DeleteFunc(slices.Clone(tree), func(m member) bool {
		return slices.ContainsFunc(tree, func(child member) bool { return child.parent == m.pid })
	})
}

// Stacks asks the program for the stacks of its threads, and returns what it prints within limit. Go and Java
// answer SIGQUIT, and Python's faulthandler SIGABRT. The program may end, and nothing that it prints from
// now on counts as its output.
func (p *Process) Stacks(limit time.Duration) string {
	const lull = 300 * time.Millisecond // a program that has printed nothing for so long is done
	asked := map[member]syscall.Signal{}
	for _, m := range p.innermost() {
		if m.mayCatch(syscall.SIGQUIT) {
			asked[m] = syscall.SIGQUIT
		} else if m.mayCatch(syscall.SIGABRT) && forbidCoreFile(m.pid) == nil {
			asked[m] = syscall.SIGABRT
		}
	}
	if len(asked) == 0 || p.Ended() {
		return ""
	}
	dump := new(queue)
	p.stdout.divert(dump)
	p.stderr.divert(dump)
	p.asked.Store(true)
	for m, s := range asked {
		m.signal(s) // if that fails, nothing is printed
	}

	var text strings.Builder
	for began := time.Now(); time.Since(began) < limit; {
		select {
		case <-p.done:
		case <-time.After(lull):
		}
		ended, before := p.Ended(), text.Len()
		for line, ok := dump.pop(); ok; line, ok = dump.pop() {
			text.WriteString(line + "\n")
		}
		if ended || before > 0 && text.Len() == before {
			break
		}
	}
	return text.String()
}

// mayCatch reports whether m may have a handler for s. Only Linux says that it has none.
func (m member) mayCatch(s syscall.Signal) bool {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", m.pid))
	_, mask, _ := strings.Cut(string(status), "SigCgt:")
	var caught uint64
	_, err := fmt.Sscanf(mask, "%x", &caught)
	return err != nil || caught&(1<<(s-1)) != 0
}
