package durable

import (
	"errors"
	"fmt"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/04-journal/machine"
)

// Config configures an Engine. A zero field means the default.
type Config struct {
	Sessions    int    // how many sessions a new store remembers; default 10,000
	Incarnation string // in a new store, the prefix that makes its session names differ from any other store's; random by default
	// Lazy makes Commit write without syncing, so the caller must call Sync. A power
	// failure may lose writes that were acknowledged since the last Sync, newest first.
	Lazy    bool
	Journal journal.Config
}

// OpenEngine opens the store on d, or creates one, and replays its journal. See
// journal.Open for what happens after a crash, or if there is damage. If another process
// has the store open, the error wraps disk.ErrLocked.
func OpenEngine(d disk.Disk, c Config) (*Engine, error) {
	lock, err := d.Lock()
	if err != nil {
		return nil, err
	}
	e := &Engine{config: c, lock: lock}
	e.journal, e.found, err = journal.Open(d, c.Journal, e.replay)
	if err == nil {
		err = e.initSettings()
	}
	if err != nil {
		return nil, errors.Join(err, e.Close())
	}
	e.progress.update(e.journal)
	return e, nil
}

// replay applies an entry that was found in the journal.
func (e *Engine) replay(entry journal.Entry) error {
	if e.machine == nil {
		return e.replaySettings(entry)
	}
	r, err := machine.ReadRequest(entry.Data)
	if err != nil {
		return fmt.Errorf("entry %d: %w", entry.Index, err)
	}
	if a := e.machine.Apply(entry.Index, r); errors.Is(a.Err, machine.ErrRecord) {
		return fmt.Errorf("entry %d: %w", entry.Index, a.Err)
	}
	return nil
}

// replaySettings creates an empty state machine from the journal's first entry, which holds the store's settings.
func (e *Engine) replaySettings(entry journal.Entry) error {
	if entry.Index != 1 {
		return beginsLate(entry.Index)
	}
	s, err := machine.ReadSettings(entry.Data)
	if err != nil {
		return fmt.Errorf("this is not a journal of step 04: open it with the step that wrote it, or choose another directory: %w", err)
	}
	e.machine = newStateMachine(s)
	return nil
}

func beginsLate(first uint64) error {
	return fmt.Errorf("%w: it begins with entry %d, so the earlier files are missing", journal.ErrDamaged, first)
}

// initSettings persists the settings of a new store. For an existing store, it checks that the
// settings match the caller's.
func (e *Engine) initSettings() error {
	want := machine.Settings{Sessions: e.config.Sessions, Incarnation: e.config.Incarnation}
	if e.machine != nil {
		if has := e.machine.MaxSessions(); want.Sessions != 0 && want.Sessions != has {
			return fmt.Errorf("the store was created with a limit of %d sessions, which cannot be changed to %d", has, want.Sessions)
		}
		return nil
	}
	if first := e.journal.First(); first != 1 {
		return beginsLate(first)
	}
	want, err := want.Complete()
	if err != nil {
		return err
	}
	if err := e.journal.Append(machine.AppendSettings(nil, want)); err != nil {
		return err
	}
	e.machine = newStateMachine(want)
	return e.journal.Sync()
}

// Found returns the recovery report: what OpenEngine found in the journal, and any partial write that it truncated.
func (e *Engine) Found() journal.Recovery { return e.found }
