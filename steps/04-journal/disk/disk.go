// Package disk abstracts the file system, and states what survives a power failure.
//
// A write first goes to the page cache, in the memory of the operating system.
// There every process can see it, and it outlives the process that wrote it. But it is not
// known to be on the disk until Sync has returned. Until then, a power failure may leave
// any part of it: all, nothing, the end without the beginning, a file's length without its
// bytes. The same goes for names. Creating a file changes its directory, which needs a sync
// of its own.
//
// Disk and File have the few operations that a store needs, and each states what it guarantees. OpenDir
// returns a real disk. Tests use a simulated disk that loses, tears and fails writes wherever those
// guarantees allow.
package disk

import (
	"errors"
	"io"
)

// Disk is one directory and the files in it. Names are plain, without a slash.
// Any number of goroutines may use a Disk, but only one at a time may use each File.
type Disk interface {
	// Create creates an empty file. Its name is not durable until SyncDir: a power failure may
	// take the file away, synced bytes and all. If the file already exists, the error wraps
	// fs.ErrExist.
	Create(name string) (File, error)
	// Open opens a file for reading and appending. If the file does not exist, the error
	// wraps fs.ErrNotExist.
	Open(name string) (File, error)
	// Rename renames a file and replaces any file that already has the new name, in one
	// step. After a power failure, the new name refers to one file or the other, never to a
	// mixture. Until SyncDir, it may be either. To write to the file under its new name,
	// open it again.
	Rename(from, to string) error
	// Remove removes a file. Until SyncDir, a power failure may bring the file back.
	Remove(name string) error
	// List returns the names of the files, sorted.
	List() ([]string, error)
	// SyncDir makes the names durable: every Create, Rename and Remove so far will survive a
	// power failure. It does nothing for the bytes in the files.
	SyncDir() error
	// Lock keeps other processes out of the directory until the lock is closed or this
	// process ends, however it ends. If another process holds the lock, the error wraps
	// ErrLocked.
	Lock() (io.Closer, error)
}

// File is a file that grows at its end.
type File interface {
	// ReadAt reads everything written so far, synced or not; see io.ReaderAt.
	io.ReaderAt
	// Append writes b at the end. Until Sync, a power failure may undo all or any part of
	// it: the end may survive without the beginning, and the missing bytes may read as
	// zeros. If Append fails, any part of b may have been written.
	Append(b []byte) error
	// Truncate shortens the file to size bytes. Until Sync, a power failure may undo the truncation.
	Truncate(size int64) error
	// Size returns the length of the file in bytes.
	Size() (int64, error)
	// Sync returns once the file's bytes and its length are on the disk. If it fails,
	// nothing is known about the writes since the last successful Sync. Calling it again
	// does not help, because the operating system may have dropped the data that it could
	// not write.
	Sync() error
	// Close closes the file. It syncs nothing.
	Close() error
}

// Rewriter is a File that can write its contents again, to recover from a failed Sync. The files of a Dir are Rewriters.
//
// After a failed Sync, even in an earlier process, the operating system may treat bytes as
// written although it could not write them. Everybody can read those bytes, but no later
// Sync takes them to the disk unless they are written again.
type Rewriter interface {
	// Rewrite writes the file's bytes again, in place, from the given offset to the end. The next Sync then
	// makes all of those bytes durable. A power failure during the rewrite cannot damage bytes that were
	// already on the disk.
	Rewrite(from int64) error
}

// ErrRemoved is wrapped by the error of Sync when the open file has been removed or moved.
var ErrRemoved = errors.New("the file or its directory was removed or moved while in use")

// ErrLocked is wrapped by Lock when another process is using the directory.
var ErrLocked = errors.New("another process is using this directory; stop it first, or choose another directory")
