package stall

import (
	"strings"
	"syscall"
	"time"

	"zeyrho/harness/util/procfs"
)

func allProcesses() (all []process) {
	for _, s := range procfs.Processes() {
		all = append(all, process{pid: s.Pid, thread: s.Pid, parent: s.Parent, cpu: s.User + s.System, awake: isAwake(s)})
	}
	return all
}

func isAwake(s procfs.Stat) bool { return strings.ContainsAny(s.State, "RDTt") }

// readThreads completes p, which so far has only its first thread's state.
func (p *process) readThreads() {
	var most time.Duration
	for _, stat := range procfs.ReadEachThread(p.pid, "stat") {
		if t, _ := procfs.ParseStat(stat); isAwake(t) && t.User+t.System >= most {
			p.awake, p.thread, most = true, t.Pid, t.User+t.System
		}
	}
}

// signal signals p.thread. With kill, the kernel may pick another thread if this one waits for a processor.
func (p *process) signal(s syscall.Signal) error { return syscall.Tgkill(p.pid, p.thread, s) }
