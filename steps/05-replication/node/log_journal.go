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

// termBytes is the size of an encoded term. The journal stores each log entry as its term, followed by its record (the payload).
const termBytes = 8

var frameBytes = 4 << 20 // the approximate size limit of one journal frame, in bytes

// openLog opens the journal on disk d and loads the log from it. b says where the snapshot ends; only later entries are loaded.
func openLog(d disk.Disk, c journal.Config, b Base) (l *Log, err error) {
	l = new(Log)
	l.restartAt(b)

	contradicted := false // whether the journal conflicts with the snapshot that ends at b
	l.journal, l.Found, err = journal.Open(d, c, func(e journal.Entry) error {
		at, err := positionOf(e)
		if err != nil {
			return err
		}
		if b.contradicts(at) {
			contradicted = true
		}
		if at.Index > b.Index && !contradicted {
			l.add(Entry{at, slices.Clone(e.Data[termBytes:])})
			l.written = at.Index
		}
		return nil
	})
	if damage, ok := errors.AsType[*journal.Damage](err); ok {
		return l, fmt.Errorf("%w: %s. Nothing has been changed. %s", journal.ErrDamaged, damage.Details(), DamageAdvice)
	}
	if err != nil {
		return l, err
	}

	gap := l.journal.First() > b.Index+1
	if gap && !contradicted {
		return l, fmt.Errorf("%w: it begins with entry %d, but the earlier entries are known only up to %d. %s", journal.ErrDamaged, l.journal.First(), b.Index, DamageAdvice)
	}

	l.journalObsolete = contradicted || l.journal.Last() < b.Index
	return l, nil
}

// positionOf returns the log position of a journal entry, or an error if the entry does not begin with a term.
func positionOf(e journal.Entry) (Position, error) {
	if len(e.Data) < termBytes {
		return Position{}, fmt.Errorf("entry %d is too short: %d bytes", e.Index, len(e.Data))
	}
	if e.Index == 1 {
		if _, err := machine.ReadSettings(e.Data); err == nil { // the entry has no term in front, so step 04 wrote this journal
			return Position{}, WrongStep(4)
		}
	}
	return Position{Index: e.Index, Term: Term(binary.LittleEndian.Uint64(e.Data))}, nil
}

// readJournal does the work of Log.From for entries that are no longer in memory.
func (l *Log) readJournal(index uint64, limit int) ([]Entry, error) {
	var entries []Entry
	for e, err := range l.journal.Read(index) {
		if err != nil {
			return entries, err
		}
		cutOff := e.Index > l.written // the entry was truncated from the log, but stays in the journal until the next sync
		if cutOff || limit < 0 {
			break
		}

		record := slices.Clone(e.Data[termBytes:])
		entries = append(entries, Entry{l.At(e.Index), record})
		limit -= len(record) + messageOverhead
	}
	return entries, nil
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
	if l.journalObsolete {
		l.journalObsolete = false
		return l.journal.Restart(l.First())
	}

	if err := l.journal.CutBack(l.written); err != nil {
		return err
	}
	_, err := l.journal.CutFront(l.First()) // removes only a few files per call; later syncs remove the rest
	return err
}

// unwritten returns the next entries that the journal lacks, as many as fit in a frame.
func (l *Log) unwritten() (frame [][]byte) {
	size := 0
	missing := int(l.last - l.written)
	for _, e := range l.recent[len(l.recent)-missing:] {
		size += len(e.Record)
		if len(frame) > 0 && size > frameBytes {
			break
		}

		data := make([]byte, 0, termBytes+len(e.Record))
		data = binary.LittleEndian.AppendUint64(data, uint64(e.Term))
		data = append(data, e.Record...)
		frame = append(frame, data)
	}
	return frame
}

// ReadEntry decodes the journal entry e into a log entry. The result's Record shares memory with e.Data.
func ReadEntry(e journal.Entry) (Entry, error) {
	at, err := positionOf(e)
	if err != nil {
		return Entry{}, err
	}
	return Entry{at, e.Data[termBytes:]}, nil
}
