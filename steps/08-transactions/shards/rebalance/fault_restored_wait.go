package rebalance

import (
	"slices"

	"zeyrho/steps/01-map/kv"
)

// A group that is a copy may have given any of its keys away since the backup, and only the other groups
// can tell it which. So it serves none until it has heard from them all. That is in its log, where a
// restart or a new leader finds it.

// Restored is the entry with which a group that is a copy begins or ends its wait.
type Restored struct {
	Waiting bool `json:"waiting"`
}

// applyRestored applies r. A group without a shard map has no keys that could be in doubt.
func (m *Map) applyRestored(v kv.Version, r Restored) kv.Result {
	if !m.State.Joined() {
		return m.repeat(v)
	}
	next := m.State
	next.Waiting = r.Waiting
	return m.save(v, next)
}

// HearAll asks every other group that may know of a move that a copy, whose state is own, has forgotten.
// Those are the groups in file, in the copy's shard maps, and in the shard maps of the groups
// that answer. It returns their states, or the error for the first that does not answer.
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

// groups returns the groups in the shard map and in the latest move, which may bring a new one.
func (s State) groups() []Group { return slices.Concat(s.ShardMap.Groups, s.Move.ShardMap.Groups) }
