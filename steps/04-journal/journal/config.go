package journal

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
)

// Entry is a record in the journal, with its index.
type Entry struct {
	Index uint64 // counts from 1, without gaps
	Data  []byte
}

// EmptySize is the size in bytes of a journal file without entries, which holds only the file header.
const EmptySize = 32

// Errors of a journal.
var (
	// ErrDamaged is wrapped when data that was once durable has changed or gone. The error
	// says where, and what can be done.
	ErrDamaged = errors.New("the journal is damaged")
	// ErrFormat is wrapped when another version of this package wrote the journal.
	ErrFormat = errors.New("the journal was written by another version of this program; use that version, or choose another directory")
	// ErrFailed is wrapped when a journal has failed permanently. The next Open may or may not
	// find the entries appended since the last successful Sync.
	ErrFailed = errors.New("the disk has failed, so the journal accepts no more writes; restart to recover what is on disk")
	// ErrCut is wrapped when a Read cannot go on because entries were removed from the end of
	// the journal, perhaps the very entries that it was reading.
	ErrCut = errors.New("the journal was truncated during the read")
)

// MaxFrame is the maximum length of a frame's payload (the entries of one Append), in bytes. A frame
// whose header claims more is refused.
const MaxFrame = 16 << 20

// Config configures a Journal. A zero field means the default.
type Config struct {
	SegmentSize int64  // bytes per file; default 64 MiB
	ID          uint64 // the ID to write into each file's header, if Open creates the journal; random by default

	// BeforeCut is an optional callback. When Open finds a bad last frame that looks like a torn (partial) write, it
	// calls BeforeCut and then truncates the frame. BeforeCut can prevent the truncation by returning an error.
	//
	// The argument is true if the file ends in the middle of the frame. Such a frame was never synced: the other
	// possible cause of a bad frame, bit rot, changes bytes but does not shorten a file.
	BeforeCut func(unfinished bool) error
}

func (c Config) withDefaults() Config {
	if c.SegmentSize == 0 {
		c.SegmentSize = 64 << 20
	}
	if c.ID == 0 {
		var b [8]byte
		rand.Read(b[:]) // never fails
		c.ID = binary.LittleEndian.Uint64(b[:])
	}
	return c
}
