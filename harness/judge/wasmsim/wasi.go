package wasmsim

import (
	"bytes"
	"encoding/binary"
	"time"
)

// This file and wasi_files.go hold the system calls of WASI preview 1 that Go uses. They are all that a
// program can learn about the world. Their arguments are numbers, most of them addresses in its memory.

type errno uint32

// The errors, as WASI numbers them.
const (
	success     errno = 0
	errAgain    errno = 6
	errBadFile  errno = 8
	errExists   errno = 20
	errInvalid  errno = 28
	errIsDir    errno = 31
	errNoEntry  errno = 44
	errNotDir   errno = 54
	errNotEmpty errno = 55
)

// systemCall returns the function that serves a call.
func systemCall(name string) func(p *process, a []uint64) errno {
	calls := map[string]func(p *process, a []uint64) errno{
		"args_get":          func(p *process, a []uint64) errno { return p.putStrings([]string{"store"}, a[0], a[1]) },
		"args_sizes_get":    func(p *process, a []uint64) errno { return p.putSizes([]string{"store"}, a[0], a[1]) },
		"environ_get":       func(p *process, a []uint64) errno { return p.putStrings(p.env, a[0], a[1]) },
		"environ_sizes_get": func(p *process, a []uint64) errno { return p.putSizes(p.env, a[0], a[1]) },
		"proc_exit":         func(*process, []uint64) errno { panic(unwindPanic{}) },
		"sched_yield":       (*process).schedYield,
		"clock_time_get":    (*process).clockTimeGet,
		"random_get":        (*process).randomGet,
		"poll_oneoff":       (*process).pollOneoff,
		"send":              (*process).sendFrame,
		"give_up":           (*process).giveUpBecause,
		"reach":             (*process).reachYieldPoint,
		"announce_sync":     (*process).announceSync,
		"unknown_runtime":   (*process).noteUnknownRuntime,

		"fd_prestat_get":        (*process).fdPrestatGet,
		"fd_prestat_dir_name":   (*process).fdPrestatDirName,
		"fd_fdstat_get":         (*process).fdFdstatGet,
		"fd_fdstat_set_flags":   func(*process, []uint64) errno { return success },
		"fd_close":              (*process).fdClose,
		"fd_read":               (*process).fdRead,
		"fd_write":              (*process).fdWrite,
		"fd_pread":              (*process).fdPread,
		"fd_pwrite":             (*process).fdPwrite,
		"fd_seek":               (*process).fdSeek,
		"fd_sync":               (*process).fdSync,
		"fd_readdir":            (*process).fdReaddir,
		"fd_filestat_get":       (*process).fdFilestatGet,
		"fd_filestat_set_size":  (*process).fdFilestatSetSize,
		"path_open":             (*process).pathOpen,
		"path_filestat_get":     (*process).pathFilestatGet,
		"path_rename":           (*process).pathRename,
		"path_unlink_file":      (*process).pathUnlinkFile,
		"path_create_directory": (*process).pathCreateDirectory,
		"path_remove_directory": (*process).pathRemoveDirectory,
	}
	if call := calls[name]; call != nil {
		return call
	}
	return func(p *process, _ []uint64) errno {
		p.giveUp("makes the system call %s, which the simulator lacks. That is not your store's fault", name)
		return errInvalid
	}
}

func (p *process) memoryBytes(at, size uint64) []byte { return p.memory[uint32(at):][:uint32(size)] }
func (p *process) put32(at uint64, v int) {
	binary.LittleEndian.PutUint32(p.memoryBytes(at, 4), uint32(v))
}
func (p *process) put64(at uint64, v int64) {
	binary.LittleEndian.PutUint64(p.memoryBytes(at, 8), uint64(v))
}

// firstBuffer returns the first of a list of buffers. Go passes only one.
func (p *process) firstBuffer(list uint64) []byte {
	first := p.memoryBytes(list, 8)
	return p.memoryBytes(uint64(binary.LittleEndian.Uint32(first)), uint64(binary.LittleEndian.Uint32(first[4:])))
}

func (p *process) putStrings(all []string, pointers, at uint64) errno {
	for i, s := range all {
		p.put32(pointers+uint64(4*i), int(uint32(at)))
		at += uint64(copy(p.memory[uint32(at):], s+"\x00"))
	}
	return success
}

func (p *process) putSizes(all []string, count, size uint64) errno {
	total := 0
	for _, s := range all {
		total += len(s) + 1
	}
	p.put32(count, len(all))
	p.put32(size, total)
	return success
}

func (p *process) schedYield([]uint64) errno {
	p.wait(10*time.Microsecond, false)
	return success
}

func (p *process) clockTimeGet(a []uint64) errno {
	now := p.clock()
	p.put64(a[2], int64(now))
	return success
}

func (p *process) randomGet(a []uint64) errno {
	out := p.memoryBytes(a[0], a[1])
	for i := range out {
		out[i] = byte(p.rng.Uint32())
	}
	return success
}

// sendFrame is the simulator's own call: zeyrhoSend in guest/main.go.txt.
func (p *process) sendFrame(a []uint64) errno {
	p.takeFrame(byte(a[0]), uint32(a[1]), string(p.memoryBytes(a[2], a[3])), string(p.memoryBytes(a[4], a[5])), bytes.Clone(p.memoryBytes(a[6], a[7])))
	return success
}

// giveUpBecause is the simulator's own call: zeyrhoLacks in guest/main.go.txt.
func (p *process) giveUpBecause(a []uint64) errno {
	p.giveUp("%s, so the simulator cannot be its client", p.memoryBytes(a[0], a[1]))
	return success
}

// noteUnknownRuntime is the simulator's own call: reportUnknownRuntime in guest/random.go.txt.
func (p *process) noteUnknownRuntime([]uint64) errno {
	p.node.simulation.unknownRuntime = true
	return success
}

// timerSlack lets timers that are close to each other fire together, as a kernel does.
const timerSlack = 200 * time.Microsecond

// pollOneoff is where a program waits: for its next timer, or for a frame.
func (p *process) pollOneoff(a []uint64) errno {
	const subscriptionSize, eventSize = 48, 32
	const onClock, onRead = 0, 1

	timeout := forever
	var reading []byte // the subscription to standard input, if there is one
	for i := range uint64(uint32(a[2])) {
		if s := p.memoryBytes(a[0]+i*subscriptionSize, subscriptionSize); s[8] == onClock {
			timeout = time.Duration(binary.LittleEndian.Uint64(s[24:]))
		} else {
			reading = s
		}
	}
	readable := func() bool { return reading != nil && len(p.inbox) > 0 }

	if timeout > 0 {
		timeout += timerSlack
	}
	if timeout != 0 && !readable() {
		p.wait(timeout, reading != nil)
	}

	event := p.memoryBytes(a[1], eventSize)
	clear(event)
	if readable() {
		copy(event, reading[:8])
		event[10] = onRead
	}
	p.put32(a[3], 1)
	return success
}
