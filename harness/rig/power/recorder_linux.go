//go:build amd64 || arm64

package power

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"zeyrho/harness/util/procfs"
)

// recordCall is the rest of inspectCall for a supply that records. If it holds the call, it calls release, at once or
// later. A sync of a part of a file counts for the whole file.
func (s *Supply) recordCall(c call, release func(response)) (how response, err error) {
	r := s.recorder
	r.callReturned(c.thread)
	if _, writes := writeCalls[c.number]; writes {
		return carriedOut, r.beforeWrite(c)
	}

	var ends []func()
	beginSync := func(path string) {
		if end := r.beginSync(path); end != nil {
			ends = append(ends, end)
		}
	}
	outcome := carriedOut
	switch c.number {
	case unix.SYS_FSYNC, unix.SYS_FDATASYNC:
		var isOpen bool
		if isOpen, err = isOpenForIO(c.descriptorPath(0)); isOpen {
			beginSync(c.descriptorPath(0))
		}
		outcome = emulated // the recording alone decides what is durable
	case unix.SYS_SYNC, unix.SYS_SYNCFS:
		beginSync("")
	case unix.SYS_MSYNC:
		var all []mapping
		all, err = c.syncedMappings()
		for _, m := range all {
			beginSync(cmp.Or(r.pathByInodeNumber(m.inodeNumber), m.path))
		}
	default:
		r.look()
	}
	if ends == nil {
		return carriedOut, err
	}

	endSync := func() {
		for _, end := range ends {
			end()
		}
		release(outcome)
	}
	if delay := time.Duration(s.syncDelay.Load()); delay > 0 {
		// The other threads go on meanwhile, so an answer that does not wait for this sync gets out before it.
		time.AfterFunc(delay, endSync)
	} else {
		endSync()
	}
	return held, nil
}

// beforeWrite tells the recorder about a write, unless it goes to a socket or a pipe.
func (r *recorder) beforeWrite(c call) error {
	argument := writeCalls[c.number]
	info, err := os.Stat(c.descriptorPath(argument))
	if err != nil || !info.Mode().IsRegular() {
		return err
	}
	d, err := c.descriptor(argument)
	if err != nil {
		return err
	}

	syncs := d.flags&unix.O_DSYNC != 0 || c.number == unix.SYS_PWRITEV2 && c.args[5]&syncWriteFlags != 0
	r.beginWrite(c.thread, d.path, fileIDOf(info), &recordedWrite{syncs: syncs, aim: c.aim, hasReturned: c.hasReturned})
	return nil
}

// aim returns the span and the length of a recordedWrite. If they cannot be found out, the write may go anywhere.
func (c call) aim() (span byteRange, length int64) {
	d, err := c.descriptor(writeCalls[c.number])
	if err != nil {
		return wholeFile, 0
	}
	w, err := c.writeTarget(d)
	switch {
	case err != nil || w.span.from < 0:
		return wholeFile, 0
	case w.appended > 0:
		return byteRange{w.span.from, w.span.from + w.appended}, w.appended
	}
	return w.span, w.length
}

// hasReturned reports whether the caller has ended, or waits for something else. Linux does not say
// where a thread is while it runs.
func (c call) hasReturned() bool {
	text, err := procfs.Read(c.procPath("syscall"))
	if err != nil {
		return errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ESRCH)
	}
	var number int32
	_, err = fmt.Sscan(text, &number)
	return err == nil && number != c.number
}
