//go:build amd64 || arm64

package power

import (
	"cmp"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// recordCall is inspectCall for a supply that records. If it holds the call, it calls resume later. A
// sync of a part of a file counts for the whole file.
func (s *Supply) recordCall(c call, resume func()) (how response, err error) {
	r := s.recorder
	if c.arch != arch {
		s.noteError(errOtherArchitecture)
		return carriedOut, nil
	}
	r.callReturned(c.thread)
	if _, writes := writeCalls[c.number]; writes {
		return carriedOut, r.beforeWrite(c)
	}

	var ends []func()
	switch c.number {
	case unix.SYS_FSYNC, unix.SYS_FDATASYNC:
		var d descriptor
		if d, err = c.descriptor(0); err == nil && d.flags&unix.O_PATH == 0 {
			ends = append(ends, r.beginSync(d.path))
		}
	case unix.SYS_SYNC, unix.SYS_SYNCFS:
		ends = append(ends, r.beginSync(""))
	case unix.SYS_MSYNC:
		var all []mapping
		all, err = c.syncedMappings()
		for _, m := range all {
			ends = append(ends, r.beginSync(cmp.Or(r.pathByInodeNumber(m.inodeNumber), m.path)))
		}
	default:
		r.look()
	}
	if ends == nil {
		return carriedOut, err
	}

	// The other threads go on meanwhile, so an answer that does not wait for this sync gets out before it.
	time.AfterFunc(time.Duration(s.syncDelay.Load()), func() {
		for _, end := range ends {
			end()
		}
		resume()
	})
	return held, nil
}

// beforeWrite looks at the directory, unless the write goes to a socket or a pipe.
func (r *recorder) beforeWrite(c call) error {
	argument := writeCalls[c.number]
	info, err := os.Stat(c.descriptorPath(argument))
	if err != nil || !info.Mode().IsRegular() {
		return err
	}
	d, err := c.descriptor(argument)
	if d.flags&unix.O_DSYNC != 0 || c.number == unix.SYS_PWRITEV2 && c.args[5]&syncWriteFlags != 0 {
		r.beginSyncWrite(c.thread, d.path)
	} else {
		r.look()
	}
	return err
}
