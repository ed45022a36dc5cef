package rebalance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// due returns the keys that this group should serve. It must have missed something.
func (s State) due() Span { return s.Missed.stateOf(s.Group).served() }

// disputed returns the keys about which this group and the rest of the store disagree: either it
// serves them and should not, or the other way round.
func (s State) disputed() []Span {
	has, due := s.served(), s.due()
	return slices.Concat(has.without(due), due.without(has))
}

// Warning explains what this group has missed and how to go on. It is "" if all is well.
func (s State) Warning() string {
	if s.Missed.Group == "" {
		return ""
	}
	effect := "No split point can move"
	if disputed := s.disputed(); len(disputed) > 0 {
		effect = fmt.Sprintf("It has %v, but by the shard map of %q it would have %v. So it does not serve %s, and a rejoin would quarantine %s",
			s.served(), s.Missed.Group, s.due(), list(disputed), list(s.served().without(s.due())))
	}

	if s.isForeign(s.Missed) {
		return fmt.Sprintf(`group %q belongs to a different store from group %q. %s. Start both on the right directories, or type "rejoin" and the name of the group that must take the other's shard map`,
			s.Group, s.Missed.Group, effect)
	}
	if s.knowsOtherMove(s.Missed) {
		return fmt.Sprintf(`groups %q and %q know of two different moves with the number %d, so a group has gone back in time. %s. Type "rejoin" and the name of the group that must take the other's shard map`,
			s.Group, s.Missed.Group, s.Missed.Move.Number(), effect)
	}
	return fmt.Sprintf(`group %q has gone back in time: group %q knows of move %d, which is missing from this log. %s. Start it on its latest directories, or restore the other groups too; failing that, type "rejoin %[1]s"`,
		s.Group, s.Missed.Group, s.Missed.Move.Number(), effect)
}

func list(spans []Span) string {
	var names []string
	for _, span := range spans {
		names = append(names, span.String())
	}
	return cmp.Or(strings.Join(names, " and "), "nothing")
}

// checkShares returns an error unless every group of m has the share that the shard map sm gives it. It
// asks even those that take no part: any of them may know of a move that this log has forgotten.
func checkShares(sm ShardMap, m Move, ask Ask) error {
	for _, g := range m.ShardMap.Groups[1:] {
		report, err := ask(g, false)
		if err != nil {
			return err
		}

		overtaken := report.Move.Number() >= m.Number() // if another mover was faster, the entry will change nothing
		if has := report.served(); !overtaken && has != sm.Share(g.Name) {
			return invalid("group %q does not have the keys that shard map %d gives it, so its directories are from another store or another time; start it on the right ones, or on empty ones if it is new", g.Name, sm.Number)
		}
	}
	return nil
}

// comparing returns an Ask that fails unless the group that answers has the same past as this group.
// If either had forgotten a phase, the next phase could overwrite or drop keys that clients have written.
func comparing(own State, ask Ask) Ask {
	return func(g Group, withItems bool) (Report, error) {
		report, err := ask(g, withItems)
		if err != nil || g.Name == own.Group {
			return report, err
		}

		if report.hasMissed(own.progress()) && report.Missed.Group == "" {
			report.Missed = own.progress()
		}
		if warning := report.Warning(); warning != "" {
			return report, invalid("%s", warning)
		}

		if !own.hasMissed(report.progress()) {
			return report, nil
		}
		now, err := ask(Group{Name: own.Group}, false) // another mover may have been faster
		if err == nil && now.hasMissed(report.progress()) {
			now.Missed = report.progress()
			err = invalid("%s", now.Warning())
		}
		return report, err
	}
}

// Status returns what GET /status says about this map. Like the method that it shadows, it can be
// called on a Map as well as on a pointer.
func (m Map) Status() map[string]any {
	status := m.Map.Status()
	if warning := m.State.Warning(); warning != "" {
		status["warning"] = warning
	}
	return status
}
