package models_test

import (
	"iter"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/journal"
)

func (s *journalRun) cut() {
	pick(s.round, s.cutBack, s.cutBack, s.cutBack, s.cutFront, s.cutFront, s.restart)()
}

func (s *journalRun) cutBack() {
	last := s.index() - 1
	s.tell("the journal is cut back to entry %d", last)
	may, reading := s.asItIs(), s.journal.Read(s.log.first)
	may.safe = min(may.safe, last)
	if !s.try(may, func() error { return s.journal.CutBack(last) }) || last == s.log.last() {
		return
	}
	s.wasCut(reading)
	s.log = s.log.upTo(last)
	s.replay(s.disk.After(s.disk.Draw(s.Rand)), s.asItIs(), "after CutBack and a power failure")
}

// cutFront must remove every file that holds only entries below an index, and no other.
func (s *journalRun) cutFront() {
	before, may := s.index(), s.asItIs()
	s.tell("the entries before %d are cut off", before)
	for _, f := range s.files() {
		if f.First <= before {
			may.front = f.First
		}
	}
	done := s.try(may, func() (err error) {
		for more := true; more && err == nil; {
			more, err = s.journal.CutFront(before)
		}
		return err
	})
	first := s.journal.First()
	require.True(s.t, first == may.front || !done && first < may.front, "the journal should now begin with the file of entry %d, but begins with entry %d", may.front, first)
	s.log.first, s.log.entries = first, s.log.entries[first-s.log.first:]
	s.replay(s.disk.After(nil), s.asItIs(), "after CutFront and a power failure")
	if first == 1 {
		return
	}
	for e, err := range s.journal.Read(first - 1) {
		require.True(s.t, err != nil, "a read from entry %d, which is gone, gives entry %d instead of an error", first-1, e.Index)
	}
}

func (s *journalRun) restart() {
	first := pick(s.round, s.index(), s.log.last()+10, 1)
	s.tell("the journal begins again with entry %d", first)
	may, reading := s.asItIs(), s.journal.Read(s.log.first)
	may.safe, may.restart = may.first-1, first
	if !s.try(may, func() error { return s.journal.Restart(first) }) {
		return
	}
	s.wasCut(reading)
	s.log = naiveLog{first: first, safe: first - 1}
	s.replay(s.disk.After(s.disk.Draw(s.Rand)), s.asItIs(), "after Restart and a power failure")
}

// wasCut checks that a read which began before a truncation ends with ErrCut.
func (s *journalRun) wasCut(reading iter.Seq2[journal.Entry, error]) {
	for _, err := range reading {
		require.ErrorIs(s.t, err, journal.ErrCut, "a read that was begun before the cut must end with ErrCut")
	}
}
