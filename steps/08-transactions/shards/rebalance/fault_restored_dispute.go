package rebalance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// expectedRange returns the key range that this group would serve if it had missed no move. s.Missed must be set.
func (s State) expectedRange() Span { return s.Missed.stateOf(s.Group).served() }

// disputed returns the key ranges about which this group and the rest of the store disagree: the keys that it
// serves but should not, and those that it should serve but does not.
func (s State) disputed() []Span {
	has, due := s.served(), s.expectedRange()
	return slices.Concat(has.without(due), due.without(has))
}

// Warning tells the operator that this group has missed a move or belongs to another store, and what to do
// about it. It returns "" if neither is the case.
func (s State) Warning() string {
	if s.Missed.Group == "" {
		return ""
	}
	effect := "No split point can move"
	if disputed := s.disputed(); len(disputed) > 0 {
		effect = fmt.Sprintf("It has %v, but by the shard map of %q it would have %v. So it does not serve %s, and a rejoin would quarantine %s",
			s.served(), s.Missed.Group, s.expectedRange(), list(disputed), list(s.served().without(s.expectedRange())))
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

// checkKeyRanges runs before move m is planned. It checks that the groups really serve the key ranges that the current
// shard map, sm, assigns to them, and returns an error otherwise. It asks even the groups that take no part in the
// move. This group may have lost an earlier move in a restore from a backup, and any other group may know of that move.
func checkKeyRanges(sm ShardMap, m Move, ask Ask) error {
	for _, g := range m.ShardMap.Groups[1:] {
		report, err := ask(g, false)
		if err != nil {
			return err
		}

		overtaken := report.Move.Number() >= m.Number() // another client has already planned a move with this number, so m will have no effect and needs no check
		if has := report.served(); !overtaken && has != sm.Share(g.Name) {
			return invalid("group %q does not have the keys that shard map %d gives it, so its directories are from another store or another time; start it on the right ones, or on empty ones if it is new", g.Name, sm.Number)
		}
	}
	return nil
}

// withProgressCheck wraps ask(), which fetches another group's state. The wrapper compares that state with this
// group's state, which is the first argument. It returns an error if either group has lost a phase of a move, as can
// happen in a restore from a backup. Without this check, the move's next phase could overwrite or drop keys that
// clients have written.
func withProgressCheck(own State, ask Ask) Ask {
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
		now, err := ask(Group{Name: own.Group}, false) // read our state again: another client may have advanced the move
		if err == nil && now.hasMissed(report.progress()) {
			now.Missed = report.progress()
			err = invalid("%s", now.Warning())
		}
		return report, err
	}
}

// Status returns the fields that this map adds to GET /status. The receiver is a value on purpose. With a pointer
// receiver, a Map value would not have this method, which must override the Status of the embedded twophase.Map.
func (m Map) Status() map[string]any {
	status := m.Map.Status()
	if warning := m.State.Warning(); warning != "" {
		status["warning"] = warning
	}
	return status
}
