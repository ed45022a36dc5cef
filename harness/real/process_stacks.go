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
	return slices.ContainsFunc(p.servers(), func(m member) bool { return m.halted })
}

// servers returns the processes that listen on Port. Without a keeper, that is taken to be the first.
func (p *Process) servers() []member {
	if p.kept != nil {
		return servers(p.kept.tree(), p.Port)
	}
	if first, ok := lookUp(p.Pid()); ok {
		return []member{first}
	}
	return nil
}

// Stacks sends SIGQUIT to the process that listens on Port, and returns what the program prints within limit.
// Go and Java print the stacks of all their threads. The program may end, and nothing that it prints from
// now on counts as its output.
func (p *Process) Stacks(limit time.Duration) string {
	const lull = 300 * time.Millisecond // a program that has printed nothing for so long is done
	asked := slices.DeleteFunc(p.servers(), member.lacksQuitHandler)
	if len(asked) == 0 || p.Ended() {
		return ""
	}
	dump := new(queue)
	p.stdout.divert(dump)
	p.stderr.divert(dump)
	p.asked.Store(true)
	signalAll(asked, syscall.SIGQUIT) // if that fails, nothing is printed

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

// lacksQuitHandler reports whether it is certain that SIGQUIT would at most leave a core file. Only Linux says.
func (m member) lacksQuitHandler() bool {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", m.pid))
	_, mask, _ := strings.Cut(string(status), "SigCgt:")
	var caught uint64
	_, err := fmt.Sscanf(mask, "%x", &caught)
	return err == nil && caught&(1<<(syscall.SIGQUIT-1)) == 0
}
