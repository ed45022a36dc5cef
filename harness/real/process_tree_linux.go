package real

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"zeyrho/harness/internal/procfs"
)

// keeperAttributes is like attributes, but lets a keeper outlive the harness: it has to clean up.
func keeperAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// leaveTerminal gives up the controlling terminal, which would stop a background job that touches it.
//
// A new session would do that too. But Linux may share the processors out by session, and the
// harness, which carries every message, would then fall behind the nodes on a busy machine.
func leaveTerminal() error {
	terminal, err := unix.Open("/dev/tty", unix.O_RDONLY|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil // there is none
	}
	defer unix.Close(terminal)
	return unix.IoctlSetInt(terminal, unix.TIOCNOTTY, 0)
}

// adoptOrphans makes this process the parent of every descendant whose own parent ends.
func adoptOrphans() error { return unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) }

// listsChildren reports whether this kernel lists each thread's children. That is much quicker than
// reading about every process of the machine.
var listsChildren = sync.OnceValue(func() bool {
	_, err := os.Stat("/proc/thread-self/children")
	return err == nil
})

// processesBelow lists the descendants of root, and perhaps other processes.
func processesBelow(root int) (all []member) {
	if !listsChildren() {
		return processTable()
	}

	for _, list := range procfs.ReadEachThread(root, "children") {
		for word := range strings.FieldsSeq(list) {
			pid, _ := strconv.Atoi(word)
			if m, ok := lookUp(pid); ok && m.parent == root {
				all = append(append(all, m), processesBelow(pid)...)
			}
		}
	}
	return all
}

// processTable lists the processes of this machine.
func processTable() (all []member) {
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if m, ok := lookUp(pid); ok {
			all = append(all, m)
		}
	}
	return all
}

// lookUp returns the process that has pid now.
func lookUp(pid int) (m member, ok bool) {
	text, err := procfs.Read(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return m, false
	}
	// 25431 (any name, even with a bracket) S 25430 …; see proc_pid_stat(5)
	const state, parent, born = 0, 1, 19
	fields := strings.Fields(text[strings.LastIndexByte(text, ')')+1:])
	if len(fields) <= born {
		return m, false
	}
	m = member{pid: pid, halted: strings.Contains("TtZXD", fields[state])}
	m.parent, _ = strconv.Atoi(fields[parent])
	m.born, _ = strconv.ParseInt(fields[born], 10, 64)
	return m, true
}

// listeners returns the pids in tree that hold a socket which listens on port. complete is false
// if the system hides its sockets, or a process's files.
func listeners(tree []member, port int) (pids map[int]bool, complete bool) {
	sockets := listeningSockets(port)
	pids = map[int]bool{}
	complete = unix.Access("/proc/net/tcp", unix.R_OK) == nil
	for _, m := range tree {
		dir := fmt.Sprintf("/proc/%d/fd", m.pid)
		files, err := os.ReadDir(dir)
		complete = complete && !os.IsPermission(err)
		for _, file := range files {
			target, err := os.Readlink(filepath.Join(dir, file.Name()))
			complete = complete && !os.IsPermission(err)
			if sockets[target] {
				pids[m.pid] = true
			}
		}
	}
	return pids, complete
}

// listeningSockets returns the sockets that listen on port, by their names in /proc/PID/fd.
func listeningSockets(port int) map[string]bool {
	// 0: 0100007F:1B9E 00000000:0000 0A 00000000:00000000 00:00000000 00000000 1000 0 9978487 …
	const address, state, inode, listening = 1, 3, 9, "0A"
	suffix := fmt.Sprintf(":%04X", port)
	sockets := map[string]bool{}
	for _, table := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		text, _ := os.ReadFile(table)
		for line := range strings.Lines(string(text)) {
			f := strings.Fields(line)
			if len(f) > inode && f[state] == listening && strings.HasSuffix(f[address], suffix) {
				sockets["socket:["+f[inode]+"]"] = true
			}
		}
	}
	return sockets
}
