package script

import (
	"errors"
	"fmt"
	"slices"

	"zeyrho/steps/05-replication/node"
)

var errNoLeader = errors.New("there is no leader")

// Do carries out a line, if it passes Check.
func (w *World) Do(s Line) error {
	s, err := w.parse(s)
	if err != nil {
		return err
	}
	m := s.Member(1)
	if m == nil && s.Word(1) == "leader" {
		return errNoLeader
	}
	if own := w.recipe.Verbs[s.Word(0)]; own != nil {
		return own(s, m)
	}

	switch s.Word(0) {
	case "cluster":
		return s.cluster()
	case "settle":
		w.settle()
	case "stabilize":
		s.stabilize()
	case "net":
		w.showNetwork()
	case "next":
		return w.deliverOldest()
	case "pass":
		return s.pass()
	case "wait":
		return s.Wait()
	case "cut", "heal":
		return s.changeLinks()
	case "promote":
		return s.promote(m)
	case "status":
		w.status()
	case "help":
		return w.help(s.Word(1))
	default:
		return s.about(m)
	}
	return nil
}

// about carries out a verb that concerns one node.
func (s Line) about(m *Member) error {
	if m == nil {
		return s.lacksCode()
	}
	if up := []string{"log", "sync", "pause", "resume"}; m.Node == nil && slices.Contains(up, s.Word(0)) {
		return fmt.Errorf("%v is down", m.ID)
	}
	switch s.Word(0) {
	case "write":
		return s.write(m)
	case "fill":
		return s.fill(m)
	case "open":
		return s.open(m)
	case "read":
		return s.read(m)
	case "sync":
		s.Sync(m)
	case "deliver":
		return s.deliver(m)
	case "drop":
		return s.drop(m)
	case "kill", "crash":
		s.Stop(m, Kept)
	case "power-loss":
		s.Stop(m, Lost)
		m.erasePaintedUnsynced()
	case "wipe":
		s.Stop(m, Lost)
		m.Disk, m.painted.Entries, m.painted.Compacted = NewMemory(), nil, 0
	case "rot", "tear", "shorten":
		if len(m.Disk.Names()) == 0 {
			return fmt.Errorf("the disk of %v is empty", m.ID)
		}
		s.Stop(m, Kept)
		m.Disk.damageEnd(s.Word(0))
	case "start", "restart":
		return s.restart(m)
	case "pause":
		m.paused = true
	case "resume":
		waiting := m.waiting
		m.paused, m.waiting = false, nil
		s.Turn(m, waiting...)
	case "disk":
		m.Disk.Fill(s.Word(2) == "full")
		if m.Node != nil {
			s.Turn(m) // so that the node notices
		}
	case "log":
		return s.showLog(m)
	default:
		return s.lacksCode()
	}
	return nil
}

func (s Line) lacksCode() error {
	return fmt.Errorf("%s has a form, but no code: add a case to World.Do, in harness/lab/script/verbs.go", s.Word(0))
}

func (s Line) cluster() (err error) {
	if s.Has("cold") {
		return s.StartAll()
	}
	s.showing(onlyAnswers, func() {
		err = s.StartAll()
		s.Settle()
	})
	s.status()
	return err
}

// settle carries out the verb of that name. A conversation prints only the final status, and a story each event.
func (w *World) settle() {
	if w.Audience != nil {
		w.WithoutHeartbeats(w.Settle)
		return
	}
	w.showing(onlyAnswers, w.Settle)
	w.status()
}

// showLog prints a node's log, one entry to a line.
func (s Line) showLog(m *Member) error {
	entries, err := m.Log.From(m.Log.First(), 1<<20)
	for _, e := range entries {
		s.Say("%-8v %s", e.Position, Describe(e))
	}
	return err
}

// Join carries out "join n4", or plain "join": one more node starts.
func Join(s Line, _ *Member) error {
	next := node.ID(len(s.Members) + 1)
	if name := s.Word(1); name != "" && name != next.String() {
		return fmt.Errorf("the next node to join is %v", next)
	}
	return s.Start(s.Add(), false)
}

func (s Line) restart(m *Member) error {
	if m.Node != nil {
		return fmt.Errorf("%v is already running", m.ID)
	}
	if err := s.Start(m, s.Has("new")); err != nil {
		s.Say("%v: fails to start: %v", m.ID, err)
		m.Failed = err
	}
	return nil
}

// Begin runs a turn with the given inputs, or only its first half if the line says "unsynced".
func (s Line) Begin(m *Member, in ...any) error {
	if m.Node == nil {
		return fmt.Errorf("%v is down", m.ID)
	}
	if m.paused && s.Has("unsynced") {
		return fmt.Errorf("%v is paused", m.ID)
	}
	if n := s.narrator(); n != nil {
		for i := range in {
			in[i] = n.Watch(s, m, in[i])
		}
	}
	if s.Has("unsynced") {
		s.Handle(m, in...)
		m.midTurn = true
		s.Say("%v: has written up to %v, not yet synced", m.ID, m.Log.Last())
		return nil
	}
	s.Turn(m, in...)
	return nil
}
