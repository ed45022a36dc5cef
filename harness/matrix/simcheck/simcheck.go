// Package simcheck has the checkers of a simulated cluster that need nothing but its history.
//
// Package clustersim applies them at the end of a run, and package matrix to the history that the driver has written.
// They are a package of their own so that the matrix need not import the simulator, and with it every step.
package simcheck

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// The names of two checkers.
const (
	Inside     = "inside"      // all the invariants inside a cluster, which no client ever hears about
	SeenWrites = "seen writes" // a write that any read has shown is not lost
)

// The codes of the events that change how a history is checked.
const (
	Excused  = "excused"  // the operator has knowingly risked losing writes
	Restored = "restored" // the whole cluster was restored from backups, which begins a new history
)

// ByName returns the checkers that need nothing but the history.
func ByName() map[string]check.Checker {
	return map[string]check.Checker{
		"empty":                         check.StartedEmpty,
		"linearizability":               unlessExcused(check.Only(Fresh, check.Linearizable(20*time.Second))),
		"linearizability at every node": check.Only(notStale, check.Linearizable(20*time.Second)),
		"durability":                    unlessExcused(check.Only(Fresh, check.Durable)),
		SeenWrites:                      seenWritesStay,
		"versions":                      unlessExcused(check.Versions),
		"once":                          unlessExcused(check.Once),
		"session":                       unlessExcused(check.Session),
		"scan":                          check.Only(Fresh, check.Scans),
		"counter":                       check.Only(Fresh, check.Counter("counter")),
		"on-call":                       check.Only(Fresh, check.OnCall),
		"isolation":                     check.Only(noMoney, check.Isolation),
		"bank in each transaction":      pages(check.Bank("acct-", 0, "warm-up", "faults", check.Liveness)),
		"bank":                          check.Only(Fresh, check.Bank("acct-", 0, "warm-up", "faults", check.Liveness)),
	}
}

// Recorded returns the checkers with these names, for a history that the simulator has recorded. Guarantees that need
// more than the history were checked during the run, and those verdicts are read back.
func Recorded(names []string) (checkers []check.Checker) {
	all := ByName()
	for _, name := range names {
		if c := all[name]; c != nil {
			checkers = append(checkers, c)
		} else {
			checkers = append(checkers, check.Witness(name))
		}
	}
	return append(checkers, check.Witness("coverage"), check.Witness(Inside))
}

// unlessExcused is for a checker that a lost write can set off. Once the operator has knowingly risked
// writes, only a violation before that moment counts: see Excused.
func unlessExcused(c check.Checker) check.Checker {
	c = inEachHistory(c)
	return func(h *history.History) check.Finding {
		f := c(h)
		first := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Code == Excused })
		if f.Verdict != check.Violation || first < 0 {
			return f
		}
		if earlier := c(until(h, h.Events[first].At)); earlier.Verdict == check.Violation {
			return earlier
		}
		return check.Finding{Checker: f.Checker, Verdict: check.Pass}
	}
}

// inEachHistory is for a checker that a lost write can set off. It judges the operations between two
// restores by themselves: their clients have keys of their own. Only the last history has a quiet phase,
// so the earlier ones may be inconclusive.
func inEachHistory(c check.Checker) check.Checker {
	return func(h *history.History) check.Finding {
		rest := *h
		for _, e := range h.Events {
			if e.Code != Restored {
				continue
			}
			if f := c(until(&rest, e.At)); f.Verdict == check.Violation {
				return f
			}
			rest.Ops = slicesx.Filter(rest.Ops, func(op history.Op) bool { return op.Call >= e.At })
		}
		return c(&rest)
	}
}

// until returns h as it was at the time end, when some operations had not been answered yet.
func until(h *history.History, end int64) *history.History {
	early := *h
	early.Ops = nil
	for _, op := range h.Ops {
		if op.Call >= end {
			continue
		}
		if op.Return >= end {
			op.Outcome, op.Status, op.Version, op.At = history.Unknown, "", 0, history.Place{}
		}
		early.Ops = append(early.Ops, op)
	}
	return &early
}

// Fresh reports whether op is a write, a transaction, or a read that must be up to date.
func Fresh(op history.Op) bool { return op.Level == "" || op.Kind == history.Txn }

func notStale(op history.Op) bool { return op.Level != "stale" }

// noMoney reports whether op has nothing to do with accounts.
func noMoney(op history.Op) bool {
	return op.Kind != history.Txn || !slices.ContainsFunc(op.Items, func(it history.Item) bool { return strings.HasPrefix(it.Key, "acct-") })
}

// pages shows a checker a page of all accounts for each transaction that has read them.
func pages(c check.Checker) check.Checker {
	return func(h *history.History) check.Finding {
		some := *h
		some.Ops = nil
		for _, op := range h.Ops {
			if noMoney(op) || op.Status != history.Done {
				continue
			}
			there := map[string]history.Item{}
			for _, it := range op.Items {
				if it.Version > 0 {
					there[it.Key] = it
				}
			}
			op.Kind, op.Key, op.Items = history.Scan, "acct-", slices.SortedFunc(maps.Values(there), func(a, b history.Item) int { return strings.Compare(a.Key, b.Key) })
			some.Ops = append(some.Ops, op)
		}
		return c(&some)
	}
}

// seenWritesStay is for runs that delete nothing. A key that any node has shown is committed, however stale
// the read was, so the final reads must find it.
func seenWritesStay(h *history.History) check.Finding {
	absent := map[string]history.Op{}
	for _, op := range h.Ops {
		if op.Phase == check.Quiet && op.Kind == history.Get && op.Status == history.Absent {
			absent[op.Key] = op
		}
	}
	for _, op := range h.Ops {
		for _, item := range op.Items {
			if get, isLost := absent[item.Key]; isLost {
				reason := fmt.Sprintf("client %d read %s = %q at %.3fs. Nobody deleted it, but at %.3fs the key was absent: that write was lost",
					op.Client, item.Key, item.Value, time.Duration(op.Return).Seconds(), time.Duration(get.Return).Seconds())
				return check.Finding{Checker: SeenWrites, Verdict: check.Violation, Reason: reason, Ops: []int{op.ID, get.ID}}
			}
		}
	}
	return check.Finding{Checker: SeenWrites, Verdict: check.Pass}
}
