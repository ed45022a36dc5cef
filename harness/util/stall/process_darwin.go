package stall

import (
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

func allProcesses() (all []process) {
	table, _ := exec.Command("ps", "-A", "-o", "pid=", "-o", "ppid=", "-o", "state=", "-o", "time=").Output() // without it, nothing stalls
	for row := range strings.Lines(string(table)) {
		var p process
		var state string
		var minutes, seconds float64
		if _, err := fmt.Sscanf(row, "%d %d %s %f:%f", &p.pid, &p.parent, &state, &minutes, &seconds); err == nil {
			p.thread = p.pid
			p.awake = strings.ContainsAny(state[:1], "RUT")
			p.cpu = time.Duration((60*minutes + seconds) * float64(time.Second))
			all = append(all, p)
		}
	}
	return all
}

func (p *process) signal(s syscall.Signal) error { return syscall.Kill(p.thread, s) }

// readThreads has nothing to add: ps gives the state of the most active thread.
func (p *process) readThreads() {}
