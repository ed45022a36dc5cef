// Package raftapi takes the place of the package that a reader brings from the course.
package raftapi

// ApplyMsg delivers a committed command, or a snapshot if SnapshotValid is set.
type ApplyMsg struct {
	Command      any
	CommandIndex int

	SnapshotValid               bool
	Snapshot                    []byte
	SnapshotTerm, SnapshotIndex int
}
