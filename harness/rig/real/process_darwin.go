package real

import (
	"errors"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// attributes gives a child a process group of its own, so that a ctrl-C in the terminal is the
// harness's business alone.
func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true}
}

// waitStopped waits until a child has stopped or ended. No system call waits for a stop without
// also consuming an exit, so it asks ps.
func waitStopped(pid int) error {
	for {
		state, err := ps(pid, "stat=")
		if err != nil || strings.HasPrefix(state, "T") || strings.HasPrefix(state, "Z") {
			return nil // ps fails for a process that is gone
		}
		time.Sleep(time.Millisecond)
	}
}

func ps(pid int, column string) (string, error) {
	out, err := exec.Command("ps", "-o", column, "-p", strconv.Itoa(pid)).Output()
	return strings.TrimSpace(string(out)), err
}

// RSS returns the memory that the process has in RAM, in bytes. ok is false if
// it has ended or the system does not say.
func (p *Process) RSS() (bytes int64, ok bool) {
	text, err := ps(p.Pid(), "rss=")
	if err != nil || p.Ended() {
		return 0, false
	}
	kib, err := strconv.ParseInt(text, 10, 64)
	return kib << 10, err == nil && kib > 0
}

// Turns would return how long the process's threads have run and waited; macOS does not say.
func (p *Process) Turns() Turns { return Turns{} }

// Files would return the number of files and sockets that the process has
// open; macOS does not say.
func (p *Process) Files() (n int, ok bool) { return 0, false }

// lockedBy would report whether a process has a flock on the file at path;
// macOS does not say.
func lockedBy(int, string) (mine, known bool) { return false, false }

// MayAwaitOthers reports whether an idle program may be waiting for something outside its own processes. macOS
// does not say, so it may.
func (p *Process) MayAwaitOthers(...int) bool { return true }

// forbidCoreFile would keep a signal from leaving a core file of another process.
func forbidCoreFile(int) error { return errors.ErrUnsupported }
