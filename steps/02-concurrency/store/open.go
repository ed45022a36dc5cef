// Package store wires up step 02: one log in shared memory for several
// processes, and in each of them a map behind a lock.
//
// Goroutines of a single process need no file: package locked is enough for them.
package store

import "zeyrho/steps/02-concurrency/mapped"

// Config gives the path and size of the store's file.
type Config struct {
	File string // the file that all processes open
	Size int64  // its size in bytes if it has to be created; 0 means mapped.DefaultSize
}

// Open returns the store in the file, creating the file if necessary. Everybody who opens
// the same file, in this process or another, shares one store. The caller must close it.
func Open(c Config) (*mapped.Store, error) { return mapped.Open(c.File, c.Size) }
