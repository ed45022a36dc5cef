package stall

import (
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"zeyrho/harness/internal/sys/procfs"
)

func allProcesses() (all []process) {
	dirs, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
	for _, dir := range dirs {
		if stat, err := procfs.Read(dir + "/stat"); err == nil {
			all = append(all, parseStat(stat))
		}
	}
	return all
}

// readThreads completes p, which so far has only its first thread's state.
func (p *process) readThreads() {
	var most time.Duration
	for _, stat := range procfs.ReadEachThread(p.pid, "stat") {
		if t := parseStat(stat); t.awake && t.cpu >= most {
			p.awake, p.thread, most = true, t.pid, t.cpu
		}
	}
}

// signal signals p.thread. With kill, the kernel may pick another thread if this one waits for a processor.
func (p *process) signal(s syscall.Signal) error { return syscall.Tgkill(p.pid, p.thread, s) }

// parseStat reads the file stat of a process or thread: "12 (its name) S 1 …".
func parseStat(stat string) process {
	const state, parent, userTicks, systemTicks = 0, 1, 11, 12
	const tick = 10 * time.Millisecond
	fields := strings.Fields(stat[strings.LastIndex(stat, ")")+1:])
	if len(fields) <= systemTicks {
		return process{}
	}
	id, _, _ := strings.Cut(stat, " ")
	return process{
		pid: number(id), thread: number(id), parent: number(fields[parent]),
		cpu:   tick * time.Duration(number(fields[userTicks])+number(fields[systemTicks])),
		awake: strings.ContainsAny(fields[state], "RDTt"),
	}
}

func number(field string) int {
	n, _ := strconv.Atoi(field) // the kernel wrote it
	return n
}
