package real

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"zeyrho/harness/util/procfs"
)

// attributes makes a child die with the harness. It also gives the child a process group of its
// own, so that a ctrl-C in the terminal is the harness's business alone.
func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// waitStopped waits until every thread of a child has stopped, or the child has ended. It leaves
// the exit status for whoever is waiting for it.
func waitStopped(pid int) error {
	for {
		err := unix.Waitid(unix.P_PID, pid, nil, unix.WSTOPPED|unix.WEXITED|unix.WNOWAIT, nil)
		switch {
		case errors.Is(err, unix.EINTR):
		case errors.Is(err, unix.ECHILD):
			return nil // it has ended
		default:
			return err
		}
	}
}

// RSS returns the memory that the process has in RAM, in bytes. ok is false if
// it has ended or the system does not say.
func (p *Process) RSS() (bytes int64, ok bool) {
	var size, resident int64
	text, _ := procfs.Read(fmt.Sprintf("/proc/%d/statm", p.Pid()))
	if _, err := fmt.Sscan(text, &size, &resident); err != nil || p.Ended() {
		return 0, false
	}
	return resident * int64(os.Getpagesize()), resident > 0
}

// Turns returns how long the program's threads have run, and how long they have waited to run. With
// a subreaper, the threads of all its living processes count, though a new one may be missed for a second.
func (p *Process) Turns() (all Turns) {
	members := []member{{pid: p.Pid()}}
	if p.subreaper != nil {
		members = p.subreaper.recentTree()
	}
	for _, m := range members {
		for _, text := range procfs.ReadEachThread(m.pid, "schedstat") {
			var one Turns
			fmt.Sscan(text, &one.Ran, &one.Waited)
			all.Ran, all.Waited = all.Ran+one.Ran, all.Waited+one.Waited
		}
	}
	return all
}

// Files returns the number of files and sockets that the process has open.
func (p *Process) Files() (n int, ok bool) {
	files, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", p.Pid()))
	return len(files), err == nil && !p.Ended()
}

// lockedBy reports whether a process has a flock on the file at path. It compares only the inode:
// on some file systems, /proc/locks and stat disagree about the device number.
func lockedBy(pid int, path string) (mine, known bool) {
	var stat unix.Stat_t
	if unix.Stat(path, &stat) != nil {
		return false, false
	}
	for _, f := range readRows("/proc/locks") {
		// 1: FLOCK  ADVISORY  WRITE 25431 fe:00:9978487 0 EOF
		if len(f) < 6 || f[1] != "FLOCK" || !strings.HasSuffix(f[5], fmt.Sprintf(":%d", stat.Ino)) {
			continue // waiters have an arrow in the second field
		}
		return f[4] == fmt.Sprint(pid), true
	}
	return false, false // freed just now, or hidden from us
}

// forbidCoreFile keeps a signal from leaving a core file of the process.
func forbidCoreFile(pid int) error { return unix.Prlimit(pid, unix.RLIMIT_CORE, &unix.Rlimit{}, nil) }
