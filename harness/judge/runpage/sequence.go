package runpage

import (
	"slices"
	"strings"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// sequence is a diagram with a column for each lane and a row for each step. A step takes a millisecond
// and the wait before it may take seconds, so no timeline could show them all with their words.
type sequence struct {
	Lanes []lane
	Rows  []row

	HasLeader, HasDown bool // some row shows such a lane
}

// lane stands for a sender such as a client, for a node, or for a group whose nodes no step tells apart.
type lane struct {
	Name  string
	nodes []string // nil for a sender
}

// row is a step.
type row struct {
	At    string
	Who   string
	Text  string
	Cells []laneState // indexed like Lanes
	Arrow *arrow      // nil for a note

	Failed bool // its answer was wrong, or did not come
}

// laneState is a lane at the time of a step.
type laneState struct {
	State  string // down, leader or ""
	Marked bool   // the note is about it, or the request may have gone to it
}

// arrow joins the lane Left and one that is Length lanes further right.
type arrow struct {
	Left, Length int
	Back, Lost   bool // it points to the left; it never arrived
}

// sequence draws the steps. It returns nil if there are none.
func (m *model) sequence() *sequence {
	if len(m.steps) == 0 {
		return nil
	}
	s := &sequence{Lanes: m.lanes()}
	for _, step := range m.steps {
		r := row{At: clock(step.At, 3), Who: describe.Who(step), Text: step.Text, Failed: m.hasFailed(step)}
		for _, l := range s.Lanes {
			state := m.stateOf(l, step.At)
			r.Cells = append(r.Cells, laneState{State: state})
			s.HasLeader, s.HasDown = s.HasLeader || state == "leader", s.HasDown || state == "down"
		}
		marked := s.lanesOf(step.Node)
		if step.Kind == history.Message {
			r.Arrow, marked = s.arrowOf(step)
		}
		for _, i := range marked {
			r.Cells[i].Marked = true
		}
		s.Rows = append(s.Rows, r)
	}
	return s
}

// arrowOf returns the arrow of a message. If one of several lanes has got it, it also returns those.
func (s *sequence) arrowOf(message history.Event) (a *arrow, candidates []int) {
	senders, receivers := s.lanesOf(message.Node), s.lanesOf(message.To)
	if senders == nil || receivers == nil {
		return nil, nil
	}
	from, to := senders[0], receivers[0]
	a = &arrow{Left: min(from, to), Length: max(from-to, to-from), Back: to < from, Lost: message.Until == 0}
	if len(receivers) == 1 {
		return a, nil
	}
	return a, receivers
}

// lanes returns the senders in order of appearance, and then the store.
func (m *model) lanes() []lane {
	var named []string
	for _, step := range m.steps {
		named = slices.Concat(named, namesIn(step.Node), namesIn(step.To))
	}
	var store sequence
	for _, node := range m.nodes {
		group := groupOf(node)
		toldApart := slices.ContainsFunc(named, func(name string) bool { return name != group && groupOf(name) == group })
		if toldApart {
			store.add(node, node)
		} else {
			store.add(group, node)
		}
	}

	var senders []lane
	for _, step := range m.steps {
		isKnown := slices.ContainsFunc(senders, func(l lane) bool { return l.Name == step.Node })
		if step.Kind == history.Message && !isKnown && store.lanesOf(step.Node) == nil {
			senders = append(senders, lane{Name: step.Node})
		}
	}
	return append(senders, store.Lanes...)
}

// add adds a node to the last lane if that has the name, and otherwise to a new lane.
func (s *sequence) add(name, node string) {
	if len(s.Lanes) == 0 || s.Lanes[len(s.Lanes)-1].Name != name {
		s.Lanes = append(s.Lanes, lane{Name: name})
	}
	last := &s.Lanes[len(s.Lanes)-1]
	last.nodes = append(last.nodes, node)
}

// lanesOf returns the lanes that a step means by who: a sender, a group, or some nodes.
func (s *sequence) lanesOf(who string) (lanes []int) {
	names := namesIn(who)
	for i, l := range s.Lanes {
		if slices.Contains(names, l.Name) || slices.Contains(names, groupOf(l.Name)) {
			lanes = append(lanes, i)
		}
	}
	return lanes
}

// namesIn splits a list such as "a.n1, a.n3".
func namesIn(who string) []string { return strings.Split(who, ", ") }

// groupOf returns "a" for "a.n1". Any other name stays as it is.
func groupOf(name string) string {
	group, _, _ := strings.Cut(name, ".")
	return group
}

// stateOf returns "down" if all nodes of a lane are down at an instant, "leader" if its only node leads,
// and otherwise "".
func (m *model) stateOf(l lane, at int64) string {
	if l.nodes == nil || !has(m.events, history.Start) {
		return ""
	}
	running, role := map[string]bool{}, ""
	for _, e := range m.events {
		if e.At > at {
			break
		}
		switch {
		case !slices.Contains(l.nodes, e.Node):
		case e.Kind == history.Start:
			running[e.Node], role = true, ""
		case e.Kind == history.Exit:
			delete(running, e.Node)
		case e.Kind == history.Position:
			role = e.Role
		}
	}
	switch {
	case len(running) == 0:
		return "down"
	case len(l.nodes) == 1 && role == "leader":
		return role
	}
	return ""
}
