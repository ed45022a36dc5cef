package mapped

import (
	"errors"
	"runtime/debug"
)

// These errors say what is wrong with a file and what to do about it. A command that gets
// one of them has not happened, unless the error also wraps kv.ErrUnknown. In that case the
// command was appended but could not be read back.
var (
	ErrFull     = errors.New("the file is full; its space is never reclaimed, so start a new file with a larger size")
	ErrForeign  = errors.New("this is not a step 02 file; choose another name")
	ErrFormat   = errors.New("the file was made by another version of this program; use that version, or choose another name")
	ErrCutShort = errors.New("the file has been truncated; restore it from a backup, or remove it and start again")
	ErrRemoved  = errors.New("the file has been removed; restart this shell to create a new one")
	ErrDamaged  = errors.New("the file is damaged; restore it from a backup, or remove it and start again")
	ErrReadOnly = errors.New("the file or its directory is not writable, and even reading needs write access; change the permissions or choose another name")
	ErrNoRoom   = errors.New("there is no space on the disk for a file of this size; choose a smaller size or another disk")
	ErrSize     = errors.New("the size of the file is out of range")
	ErrBusy     = errors.New("another writer holds the lock and may be paused; nothing was written")
	ErrClosed   = errors.New("the store is closed")
)

// catchFault calls f, which uses the mapped memory, and turns a memory fault into ErrCutShort. If
// the file has been truncated, some of that memory is gone, and reading it raises SIGBUS.
func catchFault(f func() error) (err error) {
	previous := debug.SetPanicOnFault(true) // the signal becomes a panic, which can be recovered
	defer debug.SetPanicOnFault(previous)
	defer func() {
		switch fault := recover().(type) {
		case nil:
		case interface{ Addr() uintptr }: // only the panic of a memory fault has an address
			err = ErrCutShort
		default:
			panic(fault)
		}
	}()
	return f()
}
