package power

import (
	"cmp"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Supply watches the syncs of one program, and can make its power fail. It is safe for concurrent use.
type Supply struct {
	// OnSyncWrites, if not nil, is called when the program asks for writes that need no sync; see WatchesWrites.
	// Set it before Watch.
	OnSyncWrites func()

	onStall   func()
	syncDelay atomic.Int64 // how long a sync is held up, in nanoseconds
	syncs     atomic.Int64 // how many have been allowed to end

	watchWrites bool
	recorder    *recorder // nil unless Record was called

	mu               sync.Mutex
	disk             *disk
	usesSyncWrites   bool                  // whether the program has asked for writes that need no sync
	writes           map[uint32]*syncWrite // by thread: such writes that may still be under way
	stallAt          StallPoint
	ending           Ending
	stalled          bool
	refusedCallNames []string // calls that the program was told do not exist
	watchErr         error    // the first error in watching; after it, disk may be wrong
}

// LossNotePrefix begins a note in a history that says what a power failure has done to a file.
const LossNotePrefix = "after the power failure, "

// StallPoint selects which sync will be the first that never ends.
type StallPoint byte

// The stall points. The zero StallPoint is never.
const (
	NextSync StallPoint = 'n'
	// RiskySync is the next sync at which a power failure would empty a file.
	RiskySync StallPoint = 'b'
	// DirSync is the next sync of a directory.
	DirSync StallPoint = 'd'
)

// Ending selects what the end of the program does to the writes that it has not synced.
type Ending byte

// The endings. WritesTorn, WritesBlank and WritesHoled differ from WritesLost only for a file that has merely been appended to.
const (
	WritesLost   Ending = iota // they are lost
	WritesTorn                 // their first half is left
	WritesBlank                // the file has grown a little, within its last sector, but holds only zeros there
	WritesHoled                // they are left, except for their first sector; if that is all, as WritesTorn
	PowerStaysOn               // they are left, and still not durable in the program's next run
)

// StaysOnVariable makes PowerStaysOn the default, if it is in a program's environment. An order could come too late
// for a program that exits at once.
const StaysOnVariable = "ZEYRHO_POWER_STAYS_ON"

// New returns a supply for a program whose files are below dir. Everything that is there already counts
// as durable, unless the previous run ended with PowerStaysOn. It calls onStall once the disk has stalled.
func New(dir string, onStall func()) (*Supply, error) {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return nil, err
	}
	previous, err := takeSavedState(dir)
	if err != nil {
		return nil, err
	}

	d := &disk{root: dir, inodes: map[fileID]*inode{}}
	s := &Supply{disk: d, onStall: onStall, watchWrites: previous.WatchWrites, writes: map[uint32]*syncWrite{}}
	if previous.Inodes != nil {
		return s, d.restore(previous.Inodes)
	}
	return s, d.walk(d.sync)
}

// WatchesWrites reports whether the supply can tell a write through a descriptor with O_DSYNC from others.
// That slows every write down, so it does so only if an earlier run in this directory has opened one.
// The run that opens the first keeps everything that it has written to any file.
func (s *Supply) WatchesWrites() bool { return s.watchWrites }

// Record makes the supply write a Recording into the file at path, in place of everything else that it does:
// no sync stalls, and CutPower leaves the files alone. Call it before Watch.
func (s *Supply) Record(path string) (err error) {
	s.recorder, err = newRecorder(s.disk.root, path)
	return err
}

// Flush returns when the recording has everything that the program has done so far.
func (s *Supply) Flush() {
	if s.recorder != nil {
		s.recorder.flush()
	}
}

// Stall lets the disk stop at that moment. No sync ends from then on, so whatever the program still
// acknowledges, it has not synced.
func (s *Supply) Stall(when StallPoint) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stallAt = when
}

// SlowSyncs makes every later sync take that much longer. Unless they are recorded, syncs wait for each other, as on one disk.
func (s *Supply) SlowSyncs(by time.Duration) { s.syncDelay.Store(int64(by)) }

// Syncs returns how many syncs inside the directory have been allowed to end.
func (s *Supply) Syncs() int { return int(s.syncs.Load()) }

// EndWith chooses what CutPower does. The default is WritesLost.
func (s *Supply) EndWith(how Ending) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ending = how
}

// RefusedCalls returns the names of the calls that the program tried and was denied, because they could sync unseen.
func (s *Supply) RefusedCalls() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.refusedCallNames)
}

// CutPower leaves only the durable data in the directory and returns a Loss for each file that lost
// something. The program must have ended. If the supply has missed anything that the program did, CutPower
// returns an error and changes nothing.
func (s *Supply) CutPower() (losses []Loss, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for thread := range s.writes {
		s.finishWrite(thread)
	}
	if s.usesSyncWrites && !s.watchWrites {
		s.noteErrorLocked(s.disk.syncContents())
	}
	if s.watchErr != nil || s.recorder != nil {
		return nil, s.watchErr
	}

	next := savedState{WatchWrites: s.watchWrites || s.usesSyncWrites}
	if s.ending == PowerStaysOn {
		next.Inodes = s.disk.saveInodes()
	} else if losses, err = s.disk.loseUnsyncedData(s.ending); err != nil {
		return nil, err
	}
	return losses, next.save(s.disk.root)
}

// response is what the supply does with a call that it has seen.
type response int

const (
	carriedOut response = iota // by the kernel
	held                       // it does not return until somebody resumes it
	emulated                   // it succeeds at once, since the supply has done its work
)

// heldUnless returns the response to a call that the kernel must carry out, if it may end at all.
func heldUnless(mayEnd bool) response {
	if mayEnd {
		return carriedOut
	}
	return held
}

// beforeSync is called before the program syncs the file or directory at path. Inside the directory, the supply
// alone decides what is durable, so the program need not wait for the real disk.
func (s *Supply) beforeSync(path string) response {
	n, inside := s.locate(path)
	switch {
	case n == nil:
		return carriedOut
	case !s.admitSync(inside, n.access.Mode.IsDir(), func() error { return s.disk.sync(path, n) }):
		return held
	case inside:
		return emulated
	}
	return carriedOut
}

// beforeSyncAll is called before the program syncs the whole disk. It reports whether that sync may end.
func (s *Supply) beforeSyncAll() bool {
	return s.admitSync(true, true, func() error { return s.disk.walk(s.disk.sync) })
}

// mapping is a part of a file that the program has in its memory.
type mapping struct {
	inodeNumber uint64 // the file's inode number; some file systems give stat another
	path        string // leads to the file, unless it has been removed or the program sees other mounts
	span        byteRange
}

// beforeMsync is like beforeSyncAll, for a part of a file.
func (s *Supply) beforeMsync(m mapping) bool {
	s.mu.Lock()
	n, err := s.disk.byInodeNumber(m.inodeNumber)
	s.noteErrorLocked(err)
	s.mu.Unlock()

	inside := true
	if n == nil {
		n, inside = s.locate(m.path)
	}
	return n == nil || s.admitSync(inside, false, func() error { return n.sync(m.span) })
}

// locate returns the file or directory at path, or nil if its syncs cannot matter.
func (s *Supply) locate(path string) (n *inode, inside bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	n, err := s.disk.locate(path)
	s.noteErrorLocked(err)
	return n, n != nil && n.belowRoot
}

// admitSync reports whether a sync may end and, if so, calls save with s.mu held. Only a sync inside the
// directory is slowed, stalled and counted.
func (s *Supply) admitSync(inside, ofDirectory bool, save func() error) bool {
	if inside {
		time.Sleep(time.Duration(s.syncDelay.Load()))
	}
	s.mu.Lock()
	defer s.mu.Unlock()

	if inside && !s.stalled && s.shouldStall(ofDirectory) {
		s.stalled = true
		s.onStall()
	}
	if inside && s.stalled {
		return false
	}
	s.noteErrorLocked(save())
	if inside {
		s.syncs.Add(1)
	}
	return true
}

func (s *Supply) shouldStall(ofDirectory bool) bool {
	if s.stallAt != RiskySync {
		return s.stallAt == NextSync || s.stallAt == DirSync && ofDirectory
	}
	all, err := s.disk.dirEntries()
	s.noteErrorLocked(err)
	return slices.ContainsFunc(all, func(e dirEntry) bool { return e.mayEndEmpty })
}

// noteRefused is called when the program is told that a call does not exist.
func (s *Supply) noteRefused(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Contains(s.refusedCallNames, name) {
		s.refusedCallNames = append(s.refusedCallNames, name)
	}
}

// noteErrorLocked keeps the first error that is not nil. The caller must hold s.mu.
func (s *Supply) noteErrorLocked(err error) { s.watchErr = cmp.Or(s.watchErr, err) }

// noteError notes that the supply could not find out what the program is doing.
func (s *Supply) noteError(err error) {
	if s.recorder != nil {
		s.recorder.fail(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noteErrorLocked(err)
}
