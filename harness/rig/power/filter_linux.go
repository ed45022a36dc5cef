//go:build amd64 || arm64

package power

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file asks the kernel to report certain system calls: see seccomp_unotify(2).

// Where struct seccomp_data has a call's number, its architecture, and the low half of its arguments.
const (
	offsetNumber    = 0
	offsetArch      = 4
	offsetArguments = 16
)

// refusedCalls could sync unseen. Most programs fall back on other calls if a kernel lacks them.
var refusedCalls = map[int32]string{unix.SYS_IO_URING_SETUP: "io_uring_setup", unix.SYS_IO_SETUP: "io_setup", unix.SYS_OPENAT2: "openat2"}

// writeCalls says for each call that writes to a file which argument is that file's descriptor.
var writeCalls = map[int32]int{
	unix.SYS_WRITE: 0, unix.SYS_PWRITE64: 0, unix.SYS_WRITEV: 0, unix.SYS_PWRITEV: 0, unix.SYS_PWRITEV2: 0,
	unix.SYS_SENDFILE: 0, unix.SYS_SPLICE: 2, unix.SYS_COPY_FILE_RANGE: 2,
}

// resizeCalls holds the other calls that change a file, apart from open.
var resizeCalls = []int32{unix.SYS_TRUNCATE, unix.SYS_FTRUNCATE, unix.SYS_FALLOCATE}

// nameCalls holds the calls that change only a directory. No program expects a signal to interrupt them.
var nameCalls = []int32{unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2, unix.SYS_UNLINKAT, unix.SYS_LINKAT, unix.SYS_MKDIRAT}

// reach says which calls are reported. Each value includes those before it.
type reach int

const (
	syncsOnly reach = iota
	allWrites
	allContents // whatever creates a file or changes its contents
	allNames
)

// syncWriteFlags holds the flags with which pwritev2 syncs.
const syncWriteFlags = unix.RWF_DSYNC | unix.RWF_SYNC

var (
	allowCall  = unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW}
	reportCall = unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_USER_NOTIF}
)

func loadWord(offset uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
}

// ifEquals returns instructions that run then, which must return, if the loaded word passes a test.
func ifEquals(test uint16, value uint32, then ...unix.SockFilter) []unix.SockFilter {
	jump := unix.SockFilter{Code: unix.BPF_JMP | test | unix.BPF_K, K: value, Jf: uint8(len(then))}
	return append([]unix.SockFilter{jump}, then...)
}

// reportIfSet returns instructions that report a call if one of its arguments has any of these bits.
func reportIfSet(call, argument, bits uint32) []unix.SockFilter {
	check := slices.Concat([]unix.SockFilter{loadWord(offsetArguments + 8*argument)}, ifEquals(unix.BPF_JSET, bits, reportCall), []unix.SockFilter{allowCall})
	return ifEquals(unix.BPF_JEQ, call, check...)
}

// seccompFilter returns the program that chooses which calls are reported. They are as few as possible, because a
// signal can make a reported call fail with EINTR until the supply has received it.
func seccompFilter(reported reach) []unix.SockFilter {
	// Calls of another architecture have other numbers. They are reported, and make CutPower return an error.
	f := []unix.SockFilter{loadWord(offsetArch), {Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: arch, Jt: 1}, reportCall, loadWord(offsetNumber)}

	always := slices.AppendSeq([]int32{unix.SYS_FSYNC, unix.SYS_FDATASYNC, unix.SYS_SYNC, unix.SYS_SYNCFS}, maps.Keys(refusedCalls))
	if reported >= allWrites {
		always = slices.AppendSeq(always, maps.Keys(writeCalls))
	}
	openFlags := uint32(unix.O_DSYNC) // O_SYNC includes it
	if reported >= allContents {
		always = slices.Concat(always, resizeCalls, legacyResizeCalls)
		openFlags = unix.O_CREAT | unix.O_TRUNC
	}
	if reported >= allNames {
		always = slices.Concat(always, nameCalls, legacyNameCalls)
	}
	for _, call := range always {
		f = append(f, ifEquals(unix.BPF_JEQ, uint32(call), reportCall)...)
	}
	for _, call := range legacyOpenCalls {
		f = append(f, reportIfSet(uint32(call), 1, openFlags)...)
	}
	return slices.Concat(f,
		reportIfSet(unix.SYS_OPENAT, 2, openFlags),
		reportIfSet(unix.SYS_MSYNC, 2, unix.MS_SYNC),
		reportIfSet(unix.SYS_PWRITEV2, 5, syncWriteFlags),
		[]unix.SockFilter{allowCall},
	)
}

// installFilter puts the filter on the calling thread, for good, and so on every process that this thread
// starts. It returns the descriptor from which the reports are read.
func installFilter(reported reach) (listener int, err error) {
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, os.NewSyscallError("prctl", err)
	}
	f := seccompFilter(reported)
	program := unix.SockFprog{Len: uint16(len(f)), Filter: &f[0]}
	try := func(flags uintptr) (uintptr, unix.Errno) {
		fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
		return fd, errno
	}

	fd, errno := try(unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV)
	if errno == unix.EINVAL { // before Linux 5.19, a signal interrupts the call, which then begins again
		fd, errno = try(unix.SECCOMP_FILTER_FLAG_NEW_LISTENER)
	}
	switch errno {
	case 0:
		return int(fd), nil
	case unix.EBUSY:
		return 0, errors.New("something else is watching this process's system calls already, as WSL2 does with mirrored networking")
	default:
		return 0, fmt.Errorf("the kernel does not report system calls: %w", os.NewSyscallError("seccomp", errno))
	}
}

// Probe returns the reason why this machine cannot watch a program's syncs, or nil if it can. It tries
// that on a thread of its own. The right to read another process's memory, which Yama may deny, is not
// part of it: only call.vectorLength needs that, and says so if it is missing.
func Probe() error {
	result := make(chan error, 2)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread ends with this goroutine
		listener, err := installFilter(syncsOnly)
		if err != nil {
			result <- err
			return
		}

		go func() {
			defer unix.Close(listener)
			c, err := receiveCall(listener)
			if err == nil {
				err = resume(listener, c)
			}
			if err != nil {
				err = fmt.Errorf("the kernel cannot resume a system call that it has reported, as Linux can from 5.5 on: %w", err)
			}
			result <- err
		}()
		unix.Fsync(-1)
	}()
	return <-result
}
