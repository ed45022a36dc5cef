package bench

import (
	"fmt"
	"os"
	"regexp"
	"strconv"

	"golang.org/x/sys/unix"
)

// find returns the first submatch of pattern in one of the kernel's files, or "".
func find(path, pattern string) string {
	text, _ := os.ReadFile(path)
	found := regexp.MustCompile(pattern).FindSubmatch(text)
	if found == nil {
		return ""
	}
	return string(found[1])
}

// cpuName returns the kernel's name for the CPU. On ARM there is none.
func cpuName() string { return find("/proc/cpuinfo", `model name\s*: (.*)`) }

// fileSystem returns the kind of file system that path is on, by name if it is a common one. ext2
// and ext3 share ext4's number.
func fileSystem(path string) string {
	var s unix.Statfs_t
	if err := unix.Statfs(path, &s); err != nil {
		return "an unknown file system"
	}
	kinds := map[int64]string{
		unix.EXT4_SUPER_MAGIC: "ext4", unix.XFS_SUPER_MAGIC: "xfs", unix.BTRFS_SUPER_MAGIC: "btrfs",
		unix.F2FS_SUPER_MAGIC: "f2fs", unix.TMPFS_MAGIC: "tmpfs", unix.RAMFS_MAGIC: "ramfs",
		unix.OVERLAYFS_SUPER_MAGIC: "overlayfs", unix.NFS_SUPER_MAGIC: "nfs", unix.V9FS_MAGIC: "9p",
		unix.FUSE_SUPER_MAGIC: "fuse", 0x2fc12fc1: "zfs",
	}
	if kind, ok := kinds[int64(s.Type)]; ok {
		return kind
	}
	return fmt.Sprintf("a file system of type %#x", s.Type)
}

// peakMemory returns a process's peak memory so far, in bytes.
func peakMemory(pid int) (float64, error) {
	kib, err := strconv.ParseFloat(find(fmt.Sprintf("/proc/%d/status", pid), `VmHWM:\s*(\d+) kB`), 64)
	if err != nil {
		return 0, fmt.Errorf("%w: the system does not report a process's peak memory", errSkipped)
	}
	return kib * 1024, nil
}
