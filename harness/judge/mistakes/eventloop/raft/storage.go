package raft

import (
	"encoding/json"
	"slices"
)

// Disk keeps records. Both methods return only when the record would survive a power failure,
// and a record survives as a whole or not at all.
type Disk interface {
	Append(record []byte) error
	Reset(record []byte) error // drops all earlier records
}

// ballot is a node's current term, and its vote in that term or 0.
type ballot struct{ Term, Vote int }

// record is what one turn of the loop has changed.
type record struct {
	Ballot   ballot
	Snapshot *Entry  `json:",omitempty"`
	Entries  []Entry `json:",omitempty"` // they replace the log from the first one's index on
}

// storage is the persistent state. Changes stay in memory until save.
type storage struct {
	ballot
	snapshot Entry
	entries  []Entry // those after the snapshot

	disk          Disk
	savedBallot   ballot
	savedSnapshot int // its index
	savedUpTo     int // the disk has the same entries up to this index
}

func load(disk Disk, records [][]byte) (*storage, error) {
	s := &storage{disk: disk}
	for _, text := range records {
		var r record
		if err := json.Unmarshal(text, &r); err != nil {
			return nil, err
		}
		s.ballot = r.Ballot
		if r.Snapshot != nil {
			s.startFrom(*r.Snapshot)
		}
		s.put(r.Entries...)
	}
	s.markSaved()
	return s, nil
}

// save brings the disk up to date, with one record.
func (s *storage) save() error {
	r, write := record{Ballot: s.ballot}, s.disk.Append
	switch {
	case s.snapshot.Index != s.savedSnapshot:
		r.Snapshot, r.Entries, write = &s.snapshot, s.entries, s.disk.Reset
	case s.savedUpTo < s.last().Index:
		r.Entries = s.after(s.savedUpTo)
	case s.ballot == s.savedBallot:
		return nil
	}
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if err := write(text); err != nil {
		return err
	}
	s.markSaved()
	return nil
}

func (s *storage) markSaved() {
	s.savedBallot, s.savedSnapshot, s.savedUpTo = s.ballot, s.snapshot.Index, s.last().Index
}

func (s *storage) last() Entry { return s.at(s.snapshot.Index + len(s.entries)) }

// at returns the entry at index, which must lie between the snapshot's and the last.
func (s *storage) at(index int) Entry {
	if index == s.snapshot.Index {
		return s.snapshot
	}
	return s.entries[index-s.snapshot.Index-1]
}

// after returns the entries after index, without copying them.
func (s *storage) after(index int) []Entry { return s.entries[index-s.snapshot.Index:] }

// matches reports whether the log agrees with a leader's that has an entry of term at index.
// Whatever lies before the snapshot is committed, so every leader has it.
func (s *storage) matches(index, term int) bool {
	return index < s.snapshot.Index || index <= s.last().Index && s.at(index).Term == term
}

// put replaces the log from the first entry's index on.
func (s *storage) put(entries ...Entry) {
	if len(entries) == 0 {
		return
	}
	kept := entries[0].Index - 1
	s.entries = append(s.entries[:kept-s.snapshot.Index], entries...)
	s.savedUpTo = min(s.savedUpTo, kept)
}

// startFrom adopts a later snapshot. The entries after it stay if the log leads up to it.
func (s *storage) startFrom(snapshot Entry) {
	var rest []Entry
	if s.matches(snapshot.Index, snapshot.Term) {
		rest = slices.Clone(s.after(snapshot.Index))
	}
	s.snapshot, s.entries = snapshot, rest
}
