package rebalance

import (
	"slices"

	"zeyrho/steps/01-map/kv"
)

// A group that was restored from a backup may have given keys away after the backup was taken. Only the other groups
// know which keys. So the restored group serves no keys until it has heard from all other groups. The start and the
// end of that wait are log entries, so the wait survives a restart or a change of leader.

// Restored is a log entry that starts or ends a wait. After a restore from a backup, a group waits to hear from all
// other groups before it serves keys.
type Restored struct {
	Waiting bool `json:"waiting"`
}

// applyRestored sets or clears State.Waiting. A group without a shard map cannot have given keys away, so it
// ignores the entry.
func (m *Map) applyRestored(v kv.Version, r Restored) kv.Result {
	if !m.State.Joined() {
		return m.repeat(v)
	}
	next := m.State
	next.Waiting = r.Waiting
	return m.save(v, next)
}

// HearAll fetches the other groups' states on behalf of a group that was restored from a backup. The restored group
// may have forgotten a move, and any other group may know of that move.
//
// The first argument is the restored group's state, and the second is the shard map from the configuration file. HearAll
// asks every group that either of them lists, and then any further groups that the answers list. If a group does not
// answer, HearAll stops and returns the error.
func HearAll(own State, file ShardMap, ask Ask) ([]State, error) {
	var states []State
	asked := map[string]bool{own.Group: true}
	queue := slices.Concat(file.Groups, own.groups())
	for i := 0; i < len(queue); i++ {
		g := queue[i]
		if asked[g.Name] {
			continue
		}
		asked[g.Name] = true

		report, err := ask(g, false)
		if err != nil {
			return nil, err
		}
		states = append(states, report.State)
		if report.Joined() && !own.isForeign(report.progress()) {
			queue = append(queue, report.groups()...)
		}
	}
	return states, nil
}

// groups returns the groups in the current shard map, followed by those in the latest move's shard map, which
// may have a new group. The list can have duplicates.
func (s State) groups() []Group { return slices.Concat(s.ShardMap.Groups, s.Move.ShardMap.Groups) }
