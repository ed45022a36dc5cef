package stall

import "time"

// process is what the system says about one process.
type process struct {
	pid, parent int
	cpu         time.Duration
	awake       bool // a thread runs, waits for a processor or the disk, or was stopped, as by a debugger
	thread      int  // where to send a signal: Go may not see the stack of another thread that is running
}

// family returns a process and its descendants, parents first. It is empty if the system does not say.
func family(pid int) (members []process) {
	children := map[int][]process{}
	for _, p := range allProcesses() {
		children[p.parent] = append(children[p.parent], p)
		if p.pid == pid {
			members = append(members, p)
		}
	}
	for i := 0; i < len(members); i++ {
		members[i].readThreads()
		members = append(members, children[members[i].pid]...)
	}
	return members
}
