package real

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// dirty returns how many bytes of a file exist only in memory, in whole pages. Linux says so from
// 6.5 on, to anybody who may write to the file.
func dirty(name string) (bytes int64, err error) {
	f, err := os.Open(name)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	var all unix.CachestatRange
	var got unix.Cachestat_t
	err = unix.Cachestat(uint(f.Fd()), &all, &got, 0)
	return int64(got.Dirty+got.Writeback) * int64(os.Getpagesize()), os.NewSyscallError("cachestat", err)
}

// ProbeDirty returns the reason why Changes cannot tell which files in dir are on the disk, or nil
// if it can.
func ProbeDirty(dir string) error {
	f, err := os.CreateTemp(dir, "dirty")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	f.WriteString("x")
	before, err := dirty(f.Name())
	f.Sync()
	after, _ := dirty(f.Name())
	switch {
	case err != nil:
		return fmt.Errorf("that needs Linux 6.5 or later and, in a container, permission to make this system call: %w", err)
	case before > 0 && after == 0:
		return nil
	}
	return blindSpot(dir)
}

// blindSpot explains why the file system of dir does not show its dirty pages, and what to do.
func blindSpot(dir string) error {
	var fs unix.Statfs_t
	if err := unix.Statfs(dir, &fs); err != nil {
		return os.NewSyscallError("statfs", err)
	}
	switch fs.Type {
	case unix.OVERLAYFS_SUPER_MAGIC:
		return errors.New("DIR is on an overlay file system, as is usual in a container. Mount a volume, and name it with try -dir, or make judge-N DATA=")
	case unix.TMPFS_MAGIC:
		return errors.New("DIR is in memory (tmpfs). Name a folder on a real disk with try -dir, or make judge-N DATA=")
	}
	return errors.New("the file system of DIR does not say. Name a folder on ext4, XFS or Btrfs with try -dir, or make judge-N DATA=")
}
