package models_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/audit/storage"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/04-journal/journal"
)

// naiveLog is the model of a journal.
type naiveLog struct {
	first   uint64
	entries [][]byte
	safe    uint64 // the last entry that must survive a power failure
}

func (l naiveLog) last() uint64 { return l.first + uint64(len(l.entries)) - 1 }

func (l naiveLog) upTo(last uint64) naiveLog {
	return naiveLog{l.first, slices.Clip(l.entries[:last+1-l.first]), min(l.safe, last)}
}

// leeway describes the states that the journal may be in after a crash during an operation, or after
// the operation has failed.
type leeway struct {
	naiveLog        // any prefix of this log that includes its entry safe
	front    uint64 // the highest index that the prefix may begin with
	restart  uint64 // if not 0, an empty journal that begins here or at 1 is right, too
}

// journalRun is a journal on a disk that fails now and then.
type journalRun struct {
	*round
	config  journal.Config
	disk    *memdisk.Disk
	journal *journal.Journal
	log     naiveLog
}

func TestAJournalDoesWhatItsModelDoes(t *testing.T) {
	for seed := range uint64(120) {
		synctest.Test(t, func(t *testing.T) { playJournal(newRound(t, seed)) })
	}
}

func playJournal(r *round) {
	c := journal.Config{SegmentSize: pick[int64](r, 150, 600, 2000, 1<<20), ID: 4}
	r.tell("a journal with files of %d bytes", c.SegmentSize)
	s := &journalRun{round: r, config: c, log: naiveLog{first: 1}}
	s.open(memdisk.New(), s.asItIs())
	for range 50 {
		pick(r, s.append, s.append, s.append, s.append, s.append, s.append, s.sync, s.sync, s.read, s.read, s.cut, s.crash)()
		s.compare()
	}
	s.rot()
}

func (s *journalRun) asItIs() leeway { return leeway{naiveLog: s.log, front: s.log.first} }

// replay opens the journal on d, and checks that its contents are among the states that the argument may allows.
func (s *journalRun) replay(d *memdisk.Disk, may leeway, when string) (*journal.Journal, naiveLog) {
	var got naiveLog
	j, _, err := journal.Open(d, s.config, func(e journal.Entry) error {
		got.entries = append(got.entries, bytes.Clone(e.Data))
		return nil
	})
	require.NoError(s.t, err, "opening the journal "+when)
	got.first, got.safe = j.First(), j.Last()
	require.True(s.t, got.last() == j.Last(), "%s, the journal has entries %d to %d, but replays %d entries", when, j.First(), j.Last(), len(got.entries))
	if may.restart != 0 && len(got.entries) == 0 && (got.first == may.restart || got.first == 1) {
		return j, got
	}
	require.True(s.t, may.first <= got.first && got.first <= may.front, "%s, the journal begins with entry %d, but must begin between %d and %d", when, got.first, may.first, may.front)
	require.True(s.t, may.safe <= got.last() && got.last() <= may.last(), "%s, the journal ends with entry %d, but must end between %d and %d", when, got.last(), may.safe, may.last())
	for i, data := range got.entries {
		index := got.first + uint64(i)
		want := may.entries[index-may.first]
		require.True(s.t, bytes.Equal(data, want), "%s, entry %d is %.12q, but %.12q was appended", when, index, data, want)
	}
	return j, got
}

func (s *journalRun) open(d *memdisk.Disk, may leeway) {
	s.disk = d
	s.journal, s.log = s.replay(d, may, "after a restart")
}

func (s *journalRun) crash() {
	if s.oneIn(2) {
		s.tell("kill -9, and restart")
		may := s.asItIs()
		may.safe = may.last()
		s.open(s.disk.Clone(), may)
		return
	}
	s.losePower(s.asItIs())
}

func (s *journalRun) losePower(may leeway) {
	fate := s.disk.Draw(s.Rand)
	s.tell("the power fails, and the journal is opened again. %s", strings.Join(s.disk.Describe(fate), "; "))
	s.open(s.disk.After(fate), may)
}

// try carries out an operation, and reports whether it succeeded. Sometimes the disk fails. Before
// some of the disk's own operations, try looks at what a power failure would leave.
func (s *journalRun) try(may leeway, operation func() error) bool {
	d, hits := s.disk, s.disk.Hits()
	if s.oneIn(6) {
		kind := pick(s.round, memdisk.EIO, memdisk.EIO, memdisk.NoSpace, memdisk.FailedSync)
		d.Faults = []memdisk.Fault{{At: d.Ops() + 1 + s.IntN(pick(s.round, 1, 12)), Times: 1 + s.IntN(3), Kind: kind, Keep: s.IntN(60)}}
	}
	d.Before = func(op memdisk.Op) {
		if op.Fault != "" {
			s.tell("  %s", op.Words())
		}
		if op.Kind.Changes() && s.oneIn(4) {
			s.replay(d.After(d.Draw(s.Rand)), may, "after a power failure just before “"+op.Words()+"”")
		}
	}
	err := operation()
	d.Faults, d.Before = nil, nil
	require.True(s.t, err == nil || d.Hits() > hits, "the journal fails, though nothing is wrong with its disk: %v", err)
	if errors.Is(err, journal.ErrFailed) {
		s.hasFailed()
		s.losePower(may)
	}
	return err == nil
}

// hasFailed checks that a journal that has failed for good leaves the disk alone.
func (s *journalRun) hasFailed() {
	j, ops := s.journal, s.disk.Ops()
	refuses := func(what string, err error) {
		require.True(s.t, errors.Is(err, journal.ErrFailed) && s.disk.Ops() == ops,
			"the journal has failed for good, so %s must fail at once. It asked the disk for %d operations, and its error is: %v", what, s.disk.Ops()-ops, err)
	}
	refuses("Append", j.Append([]byte("more")))
	refuses("Sync", j.Sync())
	refuses("CutBack", j.CutBack(0))
	refuses("Restart", j.Restart(1))
	_, err := j.CutFront(j.Last())
	refuses("CutFront", err)
}

func (s *journalRun) append() {
	var entries [][]byte
	for range 1 + s.IntN(3) {
		data := fmt.Appendf(nil, "e%d%s", s.IntN(1e6), strings.Repeat("FRAM", 40))
		entries = append(entries, data[:pick(s.round, 0, 8, 8, 30, 127, 128)])
	}
	s.tell("entries %d to %d are appended", s.log.last()+1, s.log.last()+uint64(len(entries)))
	may := s.asItIs()
	may.entries = slices.Concat(may.entries, entries)
	if !s.try(may, func() error { return s.journal.Append(entries...) }) {
		return
	}
	s.log.entries = may.entries
	file, frame, _ := storage.Find(s.files(), s.log.last())
	require.True(s.t, frame.Next-frame.First == uint64(len(entries)), "%d entries were appended together, but the last frame holds %d", len(entries), frame.Next-frame.First)
	require.True(s.t, frame.Synced == s.journal.Synced(), "the new frame says “synced up to %d”, but the journal was synced up to %d", frame.Synced, s.journal.Synced())
	require.True(s.t, len(file.Frames) == 1 || file.Size <= s.config.SegmentSize, "%s has grown to %d bytes, but a new file should have been begun", file.Name, file.Size)
}

func (s *journalRun) files() []storage.File {
	files, err := storage.ReadFiles(s.disk)
	require.NoError(s.t, err)
	return files
}

func (s *journalRun) sync() {
	s.tell("the journal is synced")
	if s.try(s.asItIs(), s.journal.Sync) {
		s.log.safe = s.log.last()
	}
}

// index draws an index from the first entry to one past the last.
func (s *journalRun) index() uint64 { return s.log.first + s.Uint64N(uint64(len(s.log.entries)+1)) }

// read reads from some index, perhaps not to the end.
func (s *journalRun) read() {
	from, stop := s.index(), pick(s.round, s.index(), 0)
	s.tell("the journal is read from entry %d", from)
	next := from
	for e, err := range s.journal.Read(from) {
		require.NoError(s.t, err, "reading")
		require.True(s.t, e.Index == next && next <= s.log.last(), "a read of entries %d to %d gives entry %d as its number %d", from, s.log.last(), e.Index, next-from+1)
		want := s.log.entries[next-s.log.first]
		require.True(s.t, bytes.Equal(e.Data, want), "entry %d is read as %.12q, but %.12q was appended", next, e.Data, want)
		if next == stop {
			return
		}
		next++
	}
	require.True(s.t, next == s.log.last()+1, "a read from entry %d ends before entry %d, but the journal goes on to %d", from, next, s.log.last())
}

// compare checks the journal's counters and invariants against the model. Whatever the journal reports
// as synced must survive a power failure from now on.
func (s *journalRun) compare() {
	j := s.journal
	require.True(s.t, j.First() == s.log.first && j.Last() == s.log.last(), "the journal says that it has entries %d to %d, but it should have %d to %d", j.First(), j.Last(), s.log.first, s.log.last())
	require.True(s.t, j.Synced() >= s.log.safe, "the journal says that it is synced up to entry %d, but entry %d was made safe", j.Synced(), s.log.safe)
	require.NoError(s.t, storage.Journal(j, s.disk))
	s.log.safe = j.Synced()
}

// rot simulates corruption: it flips a bit in frames of the last file that the last frame records as
// synced. Open must refuse the journal, however far that last frame is from the damage.
func (s *journalRun) rot() {
	files := s.files()
	file := files[len(files)-1]
	for i, frame := range file.Frames {
		if file.Frames[len(file.Frames)-1].Synced < frame.First {
			return
		}
		d, at := s.disk.Clone(), frame.At+s.Int64N(file.Frames[i+1].At-frame.At)
		d.Flip(file.Name, at, s.IntN(8))
		_, _, err := journal.Open(d, s.config, nil)
		damage, ok := errors.AsType[*journal.Damage](err)
		require.True(s.t, ok && damage.File == file.Name && damage.At == frame.At && damage.Entry == frame.First,
			"a bit flips in the frame of entry %d, at offset %d of %s, and a later frame proves that it was synced. Open must name that place, but its error is: %v", frame.First, frame.At, file.Name, err)
	}
}
