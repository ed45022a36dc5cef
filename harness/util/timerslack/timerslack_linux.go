package timerslack

import (
	"os"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	slack          = time.Millisecond
	threadsDefault = 0
)

// restartedVariable is set in a program that Restart has started. Its children inherit it, along with the slack.
const restartedVariable = "ZEYRHO_HAS_TIMER_SLACK"

func set(d time.Duration) error { return unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(d), 0, 0, 0) }

// ForChildren gives slack to the processes that this thread starts, until restore is called.
func ForChildren() (restore func()) {
	_ = set(slack) // a failure costs only time
	return func() { _ = set(threadsDefault) }
}

// Restart gives slack to this program. A thread can set only its own, and the runtime's threads are running already,
// so the program replaces itself with a copy. Call it first in main. It returns in the copy, or in the original
// if the restart fails.
func Restart() {
	self, err := os.Executable()
	if _, isCopy := os.LookupEnv(restartedVariable); isCopy || err != nil {
		return
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if set(slack) == nil {
		_ = syscall.Exec(self, os.Args, append(os.Environ(), restartedVariable+"=1")) // a failure costs only time
	}
}
