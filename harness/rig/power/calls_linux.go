//go:build amd64 || arm64

package power

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"

	"zeyrho/harness/util/procfs"
)

// This file works out what a reported call will make durable. A call that the kernel will refuse makes
// nothing durable. Nor does sync_file_range, which is therefore not reported: see its manual page.

var errOtherArchitecture = errors.New("the program was built for another architecture than the harness")

// inspectCall notes what a call is about to do, and returns the response. The error says why
// it could not look into the caller. release is for recordCall.
func (s *Supply) inspectCall(c call, release func(response)) (how response, err error) {
	if c.arch != arch {
		s.noteError(errOtherArchitecture)
		return carriedOut, nil
	}
	if s.recorder != nil {
		return s.recordCall(c, release)
	}
	s.callReturned(c.thread)

	if _, writes := writeCalls[c.number]; writes {
		return s.inspectWrite(c)
	}
	switch c.number {
	case unix.SYS_FSYNC, unix.SYS_FDATASYNC, unix.SYS_SYNCFS:
		return s.inspectSync(c)
	case unix.SYS_SYNC:
		return heldUnless(s.beforeSyncAll()), nil
	case unix.SYS_MSYNC:
		return s.inspectMsync(c)
	}
	s.noteSyncWrites() // the other calls are opens with O_DSYNC
	return carriedOut, nil
}

func (s *Supply) inspectSync(c call) (how response, err error) {
	link := c.descriptorPath(0)
	if isOpen, err := isOpenForIO(link); !isOpen {
		return carriedOut, err
	}
	err = withFile(link, func(path string) {
		if c.number != unix.SYS_SYNCFS {
			how = s.beforeSync(path)
		} else if shareFileSystem(path, s.disk.root) {
			how = heldUnless(s.beforeSyncAll())
		}
	})
	return how, err
}

// shareFileSystem reports whether a and b may be on the same file system.
func shareFileSystem(a, b string) bool {
	var fsA, fsB unix.Statfs_t
	var fileA, fileB unix.Stat_t
	if errors.Join(unix.Statfs(a, &fsA), unix.Statfs(b, &fsB), unix.Stat(a, &fileA), unix.Stat(b, &fileB)) != nil {
		return true
	}
	severalDevices := fsA.Type == unix.BTRFS_SUPER_MAGIC || fsA.Type == unix.OVERLAYFS_SUPER_MAGIC
	return fileA.Dev == fileB.Dev || severalDevices && fsA.Type == fsB.Type
}

func (s *Supply) inspectMsync(c call) (how response, err error) {
	all, err := c.syncedMappings()
	for _, m := range all {
		if !s.beforeMsync(m) {
			return held, nil
		}
	}
	return carriedOut, err
}

// syncedMappings returns those parts of the caller's shared mappings that an msync syncs.
func (c call) syncedMappings() (all []mapping, err error) {
	from, to, flags := c.args[0], c.args[0]+c.args[1], uint32(c.args[2])
	if from%uint64(pageSize) != 0 || flags&^unix.MS_INVALIDATE != unix.MS_SYNC {
		return nil, nil
	}

	mappings, err := os.ReadFile(c.procPath("maps"))
	for line := range strings.Lines(string(mappings)) {
		var start, end, offset, number uint64
		var permissions, device string
		fmt.Sscanf(line, "%x-%x %s %x %s %d", &start, &end, &permissions, &offset, &device, &number)
		first, last := max(from, start), min(to, end)
		name := strings.IndexByte(line, '/')
		if first >= last || name < 0 || !strings.HasSuffix(permissions, "s") {
			continue
		}
		part := byteRange{int64(offset + first - start), int64(offset + last - start)}
		all = append(all, mapping{number, strings.TrimSuffix(line[name:], "\n"), part})
	}
	return all, err
}

// inspectWrite asks the descriptor whether it syncs, so it does not matter how the caller came by it.
func (s *Supply) inspectWrite(c call) (how response, err error) {
	d, err := c.descriptor(writeCalls[c.number])
	if err != nil {
		return carriedOut, err
	}
	if c.number == unix.SYS_PWRITEV2 && c.args[5]&syncWriteFlags != 0 {
		s.noteSyncWrites()
		d.flags |= unix.O_DSYNC
	}
	if d.flags&unix.O_DSYNC == 0 || d.flags&unix.O_ACCMODE == unix.O_RDONLY {
		return carriedOut, nil
	}

	w, err := c.writeTarget(d)
	if err != nil || w.span.from < 0 || w.span.from >= w.span.to {
		return carriedOut, err
	}
	err = withFile(d.path, func(path string) { how = heldUnless(s.beforeSyncWrite(c.thread, path, w)) })
	return how, err
}

// writeTarget returns where one of the writeCalls will write.
func (c call) writeTarget(d descriptor) (w syncWrite, err error) {
	length, offset := int64(c.args[2]), int64(c.args[3])
	switch c.number {
	case unix.SYS_SENDFILE, unix.SYS_SPLICE, unix.SYS_COPY_FILE_RANGE: // they may copy less than they were asked to
		return syncWrite{span: wholeFile}, nil
	case unix.SYS_WRITEV, unix.SYS_PWRITEV, unix.SYS_PWRITEV2:
		if length, err = c.vectorLength(); err != nil {
			return syncWrite{}, err
		}
	}

	version2 := c.number == unix.SYS_PWRITEV2
	switch {
	case length <= 0:
		return syncWrite{}, nil
	case d.flags&unix.O_APPEND != 0 || version2 && c.args[5]&unix.RWF_APPEND != 0: // whatever the offset
		info, err := os.Stat(d.path)
		if err != nil {
			return syncWrite{}, err
		}
		return syncWrite{span: byteRange{info.Size(), maxOffset}, appended: length}, nil
	case c.number == unix.SYS_WRITE || c.number == unix.SYS_WRITEV || version2 && offset == -1:
		return syncWrite{span: byteRange{d.position, d.position + length}, length: length}, nil
	}
	return syncWrite{span: byteRange{offset, offset + length}}, nil
}

// vectorLength returns how many bytes a call such as writev asks to write.
func (c call) vectorLength() (length int64, err error) {
	const maxVectors, vectorSize = 1024, 16 // IOV_MAX, and struct iovec: an address and a length
	if c.args[2] > maxVectors {
		return 0, nil
	}
	memory, err := os.Open(c.procPath("mem"))
	if err != nil {
		return 0, err
	}
	defer memory.Close()

	vectors := make([]byte, c.args[2]*vectorSize)
	if _, err := memory.ReadAt(vectors, int64(c.args[1])); err != nil {
		return 0, err
	}
	for ; len(vectors) > 0; vectors = vectors[vectorSize:] {
		length += int64(binary.NativeEndian.Uint64(vectors[vectorSize/2:]))
	}
	return length, nil
}

// procPath returns the path of a file that describes the caller.
func (c call) procPath(name string) string { return fmt.Sprintf("/proc/%d/%s", c.thread, name) }

// descriptor is a file descriptor of the caller.
type descriptor struct {
	path     string // leads to its file while the caller lives
	position int64
	flags    int
}

// descriptorPath returns the path of the descriptor that is the i-th argument.
func (c call) descriptorPath(i int) string { return c.procPath(fmt.Sprint("fd/", int32(c.args[i]))) }

// descriptor returns the descriptor that is the i-th argument.
func (c call) descriptor(i int) (descriptor, error) {
	d := descriptor{path: c.descriptorPath(i)}
	info, err := procfs.Read(c.procPath(fmt.Sprint("fdinfo/", int32(c.args[i]))))
	if err == nil {
		_, err = fmt.Sscanf(info, "pos: %d\nflags: %o", &d.position, &d.flags)
	}
	return d, err
}

// isOpenForIO reports whether a descriptor was opened without O_PATH, which would forbid a sync. The mode
// of its link shows that, and costs less to read than its flags.
func isOpenForIO(link string) (bool, error) {
	info, err := os.Lstat(link)
	return err == nil && info.Mode().Perm() != 0, err
}

// withFile calls use with a path to the file behind a descriptor's link. The path stays good even if the caller dies
// meanwhile. Otherwise its directory would seem to be synced while it is empty.
func withFile(link string, use func(path string)) error {
	fd, err := unix.Open(link, unix.O_PATH|unix.O_CLOEXEC, 0)
	if err != nil {
		return &os.PathError{Op: "open", Path: link, Err: err}
	}
	defer unix.Close(fd)
	use(fmt.Sprint("/proc/self/fd/", fd))
	return nil
}
