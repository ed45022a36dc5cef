package check

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// Agree returns the checker for copies: once the writes have stopped, the given number of nodes
// must hold the same keys, with the same values and versions. It looks at full scans at the level
// "stale" in the phase Quiet, if the history says which node answered them.
//
// It does not see anything that readers are not shown, such as sessions, or log entries that have
// not been applied.
func Agree(nodes int) Checker {
	return func(h *history.History) Finding {
		all := make(map[string]map[string]history.Item)
		seen := make(map[string]*history.Op)
		for _, op := range inCallOrder(h.Ops) {
			if op.Phase != Quiet || op.Kind != history.Scan || op.Level != "stale" || op.Node == "" || op.Key != "" {
				continue
			}
			if op.Outcome != history.OK {
				return replicasChecker.violation([]int{op.ID}, "in the full scan at %s, %s did not return its data: %s", formatInstant(op.Call), op.Node, op.Error)
			}
			if op.After == "" {
				all[op.Node] = make(map[string]history.Item)
			}
			for _, it := range op.Items {
				all[op.Node][it.Key] = it
			}
			seen[op.Node] = op
		}
		names := slices.Sorted(maps.Keys(all))
		if len(names) < nodes {
			return replicasChecker.inconclusive("in the quiet phase, %d of %s returned their data", len(names), describe.Plural(nodes, "node"))
		}
		for _, name := range names[1:] {
			if why := describeDifference(names[0], name, all); why != "" {
				return replicasChecker.violation([]int{seen[names[0]].ID, seen[name].ID}, "after the writes had stopped, %s", why)
			}
		}
		return replicasChecker.pass()
	}
}

// describeDifference describes the first key in which two nodes differ. It returns "" if there is none.
func describeDifference(a, b string, all map[string]map[string]history.Item) string {
	both := slices.AppendSeq(slices.Collect(maps.Keys(all[a])), maps.Keys(all[b]))
	slices.Sort(both)
	for _, key := range both {
		one, inA := all[a][key]
		other, inB := all[b][key]
		if one != other {
			return a + " " + describeHolding(key, one, inA) + ", and " + b + " " + describeHolding(key, other, inB)
		}
	}
	return ""
}

func describeHolding(key string, it history.Item, there bool) string {
	if !there {
		return "had nothing in " + quote(key)
	}
	return "had " + describeValue(it.Value, it.Version) + " in " + quote(key)
}

// Converge returns the checker for copies that catch up. Within the given time after the phase
// Quiet last began, the given number of nodes must have written, synced, committed and applied the
// same entries, in the same epoch.
func Converge(nodes int, within time.Duration) Checker {
	return func(h *history.History) Finding {
		begin := int64(-1)
		for _, e := range h.Events {
			if e.Kind == history.Phase && e.Text == Quiet {
				begin = e.At
			}
		}
		if begin < 0 {
			return convergenceChecker.inconclusive("the run has no phase %q", Quiet)
		}
		latest := make(map[string]history.Event)
		for _, e := range h.Events {
			if e.Kind != history.Position || e.Positions == nil || e.At < begin {
				continue
			}
			latest[e.Node] = e
			if took := time.Duration(e.At - begin); len(latest) >= nodes && atSamePosition(latest) {
				if took <= within {
					return convergenceChecker.pass()
				}
				return convergenceChecker.violation(nil, "the nodes converged only %s after the last write, but the limit is %s", took, within).during([2]int64{begin, e.At})
			}
		}
		if len(latest) < nodes {
			return convergenceChecker.inconclusive("in the quiet phase, %d of %s reported their log position", len(latest), describe.Plural(nodes, "node"))
		}
		f := convergenceChecker.violation(nil, "after the last write (at %s) %s; in the end %s", formatInstant(begin), describeLag(latest), describePositions(latest))
		return f.during([2]int64{begin, begin + int64(within)})
	}
}

// atSamePosition reports whether all nodes are at the same position, with nothing under way.
func atSamePosition(latest map[string]history.Event) bool {
	all := slices.Collect(maps.Values(latest))
	n := all[0].Positions.Written
	return allAt(all, history.Positions{Written: n, Synced: n, Committed: n, Applied: n})
}

// allAt reports whether all nodes are at p, in the same epoch.
func allAt(all []history.Event, p history.Positions) bool {
	return !slices.ContainsFunc(all, func(e history.Event) bool { return *e.Positions != p || e.Term != all[0].Term })
}

// describeLag says what kept the nodes from coming to rest. If they are all equally far, none lags behind another.
func describeLag(latest map[string]history.Event) string {
	all := slices.Collect(maps.Values(latest))
	p := *all[0].Positions
	switch {
	case !allAt(all, p):
		return "the nodes never converged"
	case p.Synced < p.Written:
		return fmt.Sprintf("no node ever synced the entries after %d", p.Synced)
	case p.Committed < p.Written:
		return fmt.Sprintf("no node ever committed the entries after %d", p.Committed)
	}
	return "no node ever applied exactly what it had written"
}

// describePositions describes every node's position.
func describePositions(latest map[string]history.Event) string {
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(latest)) {
		e := latest[name]
		lines = append(lines, fmt.Sprintf("%s had written up to %d, synced %d, committed %d and applied %d, in term %s",
			name, e.Positions.Written, e.Positions.Synced, e.Positions.Committed, e.Positions.Applied, e.Term))
	}
	return strings.Join(lines, "; ")
}
