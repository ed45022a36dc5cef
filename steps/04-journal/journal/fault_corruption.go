package journal

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"zeyrho/steps/04-journal/disk"
)

// A frame that the disk has corrupted looks like a torn (partial) write, but may hold acknowledged entries.
// What tells the two apart is a proof: a later frame which records that the bad frame was synced.
// Open searches for one, and Close writes one if it is missing.

// syncProof is the result of findProof. If a proof was found, it describes a frame that comes after a bad
// (unreadable) frame. The later frame's header shows that the bad frame had been synced.
type syncProof struct {
	found  bool
	offset int64  // file offset of the later frame's header
	synced uint64 // index of the last entry that this header records as synced
}

// explain adds the proof, if one was found, to the error about a bad frame. It names the offset of the later
// frame, and the last entry that had been synced when the later frame was written.
func (p syncProof) explain(bad error) error {
	if !p.found {
		return bad
	}
	return fmt.Errorf("%w; but the frame at offset %d was written when entry %d had been synced", bad, p.offset, p.synced)
}

// searchBytes is how much of a segment findProof reads at a time.
var searchBytes int64 = 1 << 20

// findProof searches the file after a bad frame. It looks for a frame header showing that the bad frame
// had been synced. It tries every offset, because the bad frame's length may itself be corrupt.
func findProof(f disk.File, sc *scanner) (syncProof, error) {
	b := make([]byte, min(searchBytes+frameHeader, sc.size-sc.offset))
	for from := sc.offset; from+frameHeader <= sc.size; from += searchBytes {
		b = b[:min(int64(len(b)), sc.size-from)]
		if _, err := f.ReadAt(b, from); err != nil && !errors.Is(err, io.EOF) {
			return syncProof{}, err
		}
		for i := 0; i+frameHeader <= len(b); i++ {
			n := bytes.Index(b[i:len(b)-frameHeader+len(frameMagic)], []byte(frameMagic))
			if n < 0 {
				break
			}
			i += n
			h, err := readHeader(b[i:i+frameHeader], sc.seed)
			if err == nil && h.synced >= sc.next {
				return syncProof{found: true, offset: from + int64(i), synced: h.synced}, nil
			}
		}
	}
	return syncProof{}, nil
}

// proveSyncIfNeeded calls proveSync, which appends an empty frame as proof that all entries are synced.
// It does nothing if some entry is not synced yet. It also does nothing if the last frame's header already
// shows that all earlier frames were synced.
func (j *Journal) proveSyncIfNeeded() {
	if j.failed == nil && j.synced == j.Last() && j.lacksProof() {
		j.proveSync()
	}
}

// lacksProof reports whether the journal lacks proof that the frames before its last frame were synced.
// That is so if some of them were still unsynced when the last frame was written.
func (j *Journal) lacksProof() bool {
	sc, err := newScanner(j.last(), j.tail, j.marks.near(j.last(), j.Last()))
	lacks := false
	for err == nil {
		first := sc.next
		if err = sc.frame(func(Entry) error { return nil }); err == nil {
			lacks = sc.synced+1 < first
		}
	}
	return lacks && err == io.EOF
}

// proveSync appends a frame without entries, which records that all earlier frames were synced. Say 300 frames were
// written and then synced once, and one of them is corrupted. Without the extra frame, nothing would show that they were
// synced, so Open would mistake the bad one for a write that a crash interrupted, and truncate the journal there.
//
// proveSync ignores a failure to write the frame, because no entry is lost with it.
func (j *Journal) proveSync() {
	if j.checkTailSize() != nil {
		return
	}
	err := j.tail.Append(appendFrame(nil, j.last().seed(), j.next, j.synced, nil))
	if err == nil {
		err = j.tail.Sync()
	}
	if err != nil {
		_ = j.undo(err) // the error is ignored: if undo fails too, the next Open truncates the partial frame
	}
}
