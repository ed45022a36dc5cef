package node

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/04-journal/machine"
)

// Entry is one entry of the log. An empty record marks the beginning of an epoch.
type Entry struct {
	Position
	Record []byte // see package machine; must not be modified
}

// Log is one node's copy of the history, kept in a journal. Changes are made in memory, and sync
// brings the journal up to date.
//
// Invariants:
//   - There is an entry for every index from First to Last, and their epochs never decrease.
//   - epochs holds the first position of every epoch, even of epochs that end before First. So the
//     log can tell for any position whether it is part of the history.
//   - recent holds the latest entries, including all that are not yet in the journal.
type Log struct {
	Found     journal.Recovery // what the journal found when it was opened
	ClusterID string           // drawn when the history began; logs with different IDs have nothing in common

	journal *journal.Journal
	last    uint64
	written uint64 // the journal matches the log up to this index
	epochs  []Position
	recent  []Entry
	bytes   int // approximate size of recent, in bytes

	// For step 06 (see base.go); 0 and false until then.
	base  uint64 // a snapshot covers the entries up to this index
	stale bool   // whether the journal's contents are all obsolete
}

const (
	recentBytes = 8 << 20 // how much of the log stays in memory
	frameBytes  = 4 << 20 // how much of the log is written in one frame
)

func openLog(d disk.Disk, c journal.Config, b Base) (l *Log, err error) {
	l = new(Log)
	l.restartAt(b)
	stale := false
	l.journal, l.Found, err = journal.Open(d, c, func(e journal.Entry) error {
		if len(e.Data) < 8 {
			return fmt.Errorf("entry %d: %d bytes are too few to hold an epoch", e.Index, len(e.Data))
		}
		if e.Index == 1 {
			if _, err := machine.ReadSettings(e.Data); err == nil { // settings with no epoch in front
				return WrongStep(4)
			}
		}
		at := Position{e.Index, Epoch(binary.LittleEndian.Uint64(e.Data))}
		stale = stale || b.contradicts(at)
		if at.Index > b.Index && !stale {
			l.add(Entry{at, slices.Clone(e.Data[8:])})
			l.written = at.Index
		}
		return nil
	})
	switch {
	case errors.Is(err, journal.ErrDamaged):
		return l, fmt.Errorf("%w. %s", err, AfterDamage)
	case err != nil:
		return l, err
	case !stale && l.journal.First() > b.Index+1:
		return l, fmt.Errorf("%w: it begins with entry %d, and what comes before is known up to %d. %s", journal.ErrDamaged, l.journal.First(), b.Index, AfterDamage)
	}
	l.stale = stale || l.journal.Last() < b.Index
	return l, nil
}

// First returns the index of the first entry or, if the log is empty, the index it will have.
func (l *Log) First() uint64 { return l.base + 1 }

// Last returns the position of the last entry.
func (l *Log) Last() Position { return l.At(l.last) }

// Synced returns the index of the last entry that is on the disk.
func (l *Log) Synced() uint64 { return l.written }

// Syncs returns how many times the journal has synced.
func (l *Log) Syncs() int { return l.journal.Syncs() }

// At returns the position at index, even before First. Past the end of the log, it returns the zero
// Position.
func (l *Log) At(index uint64) Position {
	for _, e := range slices.Backward(l.epochs) {
		if e.Index <= index && index <= l.last {
			return Position{index, e.Epoch}
		}
	}
	return Position{}
}

// Has reports whether p is part of the history, as far as this log knows.
func (l *Log) Has(p Position) bool { return l.At(p.Index) == p }

// UpTo returns the last position whose index and epoch are both at most p's. Beyond that position,
// this log cannot match a log that ends at p.
func (l *Log) UpTo(p Position) Position {
	next := l.last + 1 // where the epoch after e begins
	for _, e := range slices.Backward(l.epochs) {
		if e.Index <= p.Index && e.Epoch <= p.Epoch {
			return Position{min(p.Index, next-1), e.Epoch}
		}
		next = e.Index
	}
	return Position{}
}

// From returns about limit bytes of entries, starting at index: at least one entry, if there is
// any. It reads old entries from the journal.
func (l *Log) From(index uint64, limit int) (some []Entry, err error) {
	if n := len(l.recent) - int(l.last+1-index); n >= 0 {
		some = l.recent[n:]
		for i, e := range some {
			limit -= len(e.Record) + 16
			if limit < 0 {
				return some[: i+1 : i+1], nil
			}
		}
		return slices.Clip(some), nil
	}
	for e, err := range l.journal.Read(index) {
		if err != nil || limit < 0 || e.Index > l.written {
			return some, err
		}
		some = append(some, Entry{l.At(e.Index), slices.Clone(e.Data[8:])})
		limit -= len(e.Data) + 8
	}
	return some, nil
}

// Append adds an entry.
func (l *Log) Append(e Epoch, record []byte) Position {
	l.add(Entry{Position{l.last + 1, e}, record})
	return l.Last()
}

func (l *Log) add(e Entry) {
	if n := len(l.epochs); n == 0 || l.epochs[n-1].Epoch != e.Epoch {
		l.epochs = append(l.epochs, e.Position)
	}
	if e.Index == 1 {
		s, _ := machine.ReadSettings(e.Record) // if these are not settings, applying the entry will fail
		l.ClusterID = s.Incarnation
	}
	l.last, l.recent, l.bytes = e.Index, append(l.recent, e), l.bytes+len(e.Record)+64
	drop := 0
	for ; l.bytes > recentBytes && l.recent[drop].Index <= l.written; drop++ {
		l.bytes -= len(l.recent[drop].Record) + 64
	}
	l.recent = l.recent[drop:] // no clearing: a message may still refer to the dropped entries
}

// cutBack removes the entries after last.
func (l *Log) cutBack(last uint64) {
	keep := max(0, len(l.recent)-int(l.last-last))
	l.recent, l.bytes = slices.Clone(l.recent[:keep]), 0 // a copy: a message may still refer to the removed entries
	for _, e := range l.recent {
		l.bytes += len(e.Record) + 64
	}
	l.last, l.written = last, min(l.written, last)
	l.epochs = slices.DeleteFunc(slices.Clone(l.epochs), func(p Position) bool { return p.Index > last })
}

// sync makes the journal match the log, and syncs it.
func (l *Log) sync() error {
	if err := l.trim(); err != nil {
		return err
	}
	for l.written < l.last {
		frame := l.unwritten()
		if err := l.journal.Append(frame...); err != nil {
			return err
		}
		l.written += uint64(len(frame))
	}
	return l.journal.Sync()
}

// trim removes from the journal the entries that the log no longer has.
func (l *Log) trim() error {
	if l.stale {
		l.stale = false
		return l.journal.Restart(l.First())
	}
	if err := l.journal.CutBack(l.written); err != nil {
		return err
	}
	_, err := l.journal.CutFront(l.First()) // a few files at a time
	return err
}

// unwritten returns the next entries that the journal lacks, as many as fit in a frame.
func (l *Log) unwritten() (frame [][]byte) {
	size := 0
	for _, e := range l.recent[len(l.recent)-int(l.last-l.written):] {
		size += len(e.Record)
		if len(frame) > 0 && size > frameBytes {
			break
		}
		epoch := binary.LittleEndian.AppendUint64(make([]byte, 0, 8+len(e.Record)), uint64(e.Epoch))
		frame = append(frame, append(epoch, e.Record...))
	}
	return frame
}
