package admission

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"strings"

	"golang.org/x/sys/unix"
)

// spareThreads returns how many more threads this program and its children may start.
func spareThreads() int {
	root := os.DirFS("/")
	spare := spareInCgroups(root)

	var limit unix.Rlimit
	err := unix.Getrlimit(unix.RLIMIT_NPROC, &limit)
	isExempt := os.Getuid() == 0
	if err != nil || isExempt || limit.Cur >= unlimited {
		return spare
	}
	return min(spare, int(limit.Cur)-threadsOf(root, os.Getuid()))
}

// threadsOf counts the threads of all of a user's processes.
func threadsOf(root fs.FS, user int) (total int) {
	processes, _ := fs.Glob(root, "proc/[0-9]*")
	for _, process := range processes {
		status := readText(root, process+"/status")
		if owner, found := numberAfter(status, "\nUid:"); found && owner == user {
			threads, _ := numberAfter(status, "\nThreads:")
			total += threads
		}
	}
	return total
}

// spareInCgroups returns what the limits of a container or of systemd leave. Each cgroup above ours may have one.
func spareInCgroups(root fs.FS) int {
	spare := unlimited
	for line := range strings.Lines(readText(root, "proc/self/cgroup")) { // 0::/user.slice, or in version 1, 8:pids:/user.slice
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controller, group, _ := strings.Cut(rest, ":")
		if controller != "" && controller != "pids" {
			continue
		}
		top := path.Join("sys/fs/cgroup", controller)
		for dir := path.Join(top, group); strings.HasPrefix(dir, top); dir = path.Dir(dir) {
			if limit, found := numberAfter(readText(root, dir+"/pids.max"), ""); found {
				used, _ := numberAfter(readText(root, dir+"/pids.current"), "")
				spare = min(spare, limit-used)
			}
		}
	}
	return spare
}

// readText returns "" for a file that is not there: a process may have ended, or a kernel may lack a feature.
func readText(root fs.FS, name string) string {
	text, _ := fs.ReadFile(root, name)
	return string(text)
}

func numberAfter(text, label string) (n int, found bool) {
	_, rest, _ := strings.Cut(text, label)
	_, err := fmt.Sscan(rest, &n)
	return n, err == nil
}
