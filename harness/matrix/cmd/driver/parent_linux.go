package main

import (
	"os/exec"
	"runtime"
	"syscall"
)

// tie makes cmd's process end together with its parent, however the parent ends. The kernel watches
// the thread that starts the process, so the calling goroutine keeps its thread for good.
func tie(cmd *exec.Cmd) {
	runtime.LockOSThread()
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
}

// followParent is for systems where tie is not enough.
func followParent() {}
