// Package procfs reads the state of a process from Linux's /proc.
//
// The harness asks that thousands of times in a run, so this package makes no system call that it does not need,
// as package os would.
package procfs

import (
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// ReadEachThread returns the file of that name for each thread of a process. It leaves out threads that have ended.
func ReadEachThread(pid int, name string) (texts []string) {
	dir, err := unix.Open(fmt.Sprintf("/proc/%d/task", pid), unix.O_RDONLY|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer unix.Close(dir)

	var threads []string
	for buffer := make([]byte, 4096); ; {
		n, err := unix.ReadDirent(dir, buffer)
		if err != nil || n == 0 {
			break
		}
		_, _, threads = unix.ParseDirent(buffer[:n], -1, threads)
	}
	for _, thread := range threads {
		if text, err := readAt(dir, thread+"/"+name); err == nil {
			texts = append(texts, text)
		}
	}
	return texts
}

// Read returns the contents of a file of /proc.
func Read(path string) (string, error) { return readAt(unix.AT_FDCWD, path) }

// readAt is Read for a path that starts at the open directory dir.
func readAt(dir int, path string) (text string, err error) {
	file, err := unix.Openat(dir, path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return "", &os.PathError{Op: "open", Path: path, Err: err}
	}
	defer unix.Close(file)

	var buffer [1024]byte
	for {
		n, err := unix.Read(file, buffer[:])
		if err != nil {
			return "", &os.PathError{Op: "read", Path: path, Err: err}
		}
		text += string(buffer[:n])
		if n < len(buffer) { // the kernel fills the buffer if it can
			return text, nil
		}
	}
}

// OutOfMemoryKills returns how many processes Linux has killed for want of memory since it started, or 0 if that is unknown.
func OutOfMemoryKills() (kills int) {
	text, _ := Read("/proc/vmstat")
	_, count, _ := strings.Cut(text, "\noom_kill ")
	fmt.Sscan(count, &kills)
	return kills
}
