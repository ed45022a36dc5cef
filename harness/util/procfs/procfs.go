// Package procfs reads the state of a process from Linux's /proc.
//
// The harness asks that thousands of times in a run, so this package makes no system call that it does not need,
// as package os would.
package procfs

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// Stat is what the file stat says about a process or a thread; see proc_pid_stat(5).
type Stat struct {
	Pid, Parent  int
	State        string        // a letter, such as R for running
	User, System time.Duration // the processor time that it has used
	Born         int64         // when it started, in ticks
}

// ParseStat reads the text of that file: "25431 (any name, even with a bracket) S 25430 …".
func ParseStat(text string) (_ Stat, ok bool) {
	const state, parent, user, system, born = 0, 1, 11, 12, 19 // the fields after the name
	const tick = 10 * time.Millisecond
	pid, _, _ := strings.Cut(text, " ")
	fields := strings.Fields(text[strings.LastIndexByte(text, ')')+1:])
	if len(fields) <= born {
		return Stat{}, false
	}
	return Stat{
		Pid: int(number(pid)), Parent: int(number(fields[parent])), State: fields[state], Born: number(fields[born]),
		User: tick * time.Duration(number(fields[user])), System: tick * time.Duration(number(fields[system])),
	}, true
}

func number(field string) int64 {
	n, _ := strconv.ParseInt(field, 10, 64) // the kernel wrote it
	return n
}

// Process returns the process that has pid now.
func Process(pid int) (_ Stat, ok bool) {
	text, _ := Read(fmt.Sprintf("/proc/%d/stat", pid))
	return ParseStat(text)
}

// Processes lists the processes of this machine.
func Processes() (all []Stat) {
	dirs, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
	for _, dir := range dirs {
		if s, ok := Process(int(number(filepath.Base(dir)))); ok {
			all = append(all, s)
		}
	}
	return all
}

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
