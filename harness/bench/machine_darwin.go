package bench

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// cpuName returns what the system calls the CPU.
func cpuName() string {
	name, _ := unix.Sysctl("machdep.cpu.brand_string") // "" after an error
	return name
}

// fileSystem returns what kind of file system path is on.
func fileSystem(path string) string {
	var s unix.Statfs_t
	if err := unix.Statfs(path, &s); err != nil {
		return "an unknown file system"
	}
	return unix.ByteSliceToString(s.Fstypename[:])
}

// peakMemory would return a process's peak memory so far, but macOS does not report it.
func peakMemory(int) (float64, error) {
	return 0, fmt.Errorf("%w: macOS does not report the peak memory of a running process", errSkipped)
}
