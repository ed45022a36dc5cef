// Package driverout defines the JSON that the driver prints for package matrix.
//
// Explore, Fill, Held, Moment and Pages are the JSON of the driver's verbs with those names. The
// verbs sim, crash and search print the Report of their own package. The others write a history.
//
// Package matrix imports these types and no engine, so that only the driver is built with the steps.
package driverout

import (
	"encoding/json"
	"time"

	"zeyrho/harness/rig/check"
)

// Simulation is what the harness reads of the reports of the verbs sim and crash.
type Simulation struct {
	Seed      uint64          `json:"seed"`
	Verdict   check.Verdict   `json:"verdict"`
	Checker   string          `json:"checker"` // the guarantee that is violated
	Reason    string          `json:"reason"`  // how, in a sentence
	Narrative string          `json:"story"`   // what led to it
	Plan      json.RawMessage `json:"plan"`    // a plan that repeats the run

	Scenario string          `json:"scenario"` // only from sim
	Column   string          `json:"column"`   // only from sim
	Findings []check.Finding `json:"findings"` // only from sim
	Tally    string          `json:"tally"`    // only from crash: how many crash states it tried
}

// Scenario sums up a scenario of the verb sim. Its fields come from clustersim.Scenario.
type Scenario struct {
	Name    string `json:"name"`
	Asks    string `json:"asks"`
	Refuses bool   `json:"refuses,omitzero"` // the store may be unavailable in steps without failover
	Why     string `json:"why,omitzero"`     // what an expected violation means
	Cells   []Cell `json:"cells"`
}

// Cell is such a scenario against one step.
type Cell struct {
	Column   string   `json:"column"`
	Checkers []string `json:"checkers"`
	Broken   string   `json:"broken,omitzero"`   // the checker that must see a violation, if any
	FixedBy  string   `json:"fixed_by,omitzero"` // the step that fixes it
}

// Explore sums up all schedules of a store's programs.
type Explore struct {
	What      string        `json:"what"`
	Verdict   check.Verdict `json:"verdict"` // pass or violation
	Schedules int           `json:"schedules"`
	Failed    int           `json:"failed"`
	Reason    string        `json:"reason,omitempty"`   // what is wrong with the simplest schedule that fails
	Schedule  string        `json:"schedule,omitempty"` // the same schedule, in the form that -schedule takes
	Narrative string        `json:"story,omitempty"`    // what happens in it
}

// Fill describes a store after many writes to the same keys.
type Fill struct {
	Writes  int    `json:"writes"`
	Keys    int    `json:"keys"`
	Live    int64  `json:"live"`    // bytes of keys and values in the store at the end
	Entries uint64 `json:"entries"` // entries read when the store was reopened
}

// Held lists the results of the tests that ran while a disk hung.
type Held []Finding

// Finding is the result of one such test.
type Finding struct {
	Checker string `json:"checker"`
	OK      bool   `json:"ok"`
	Text    string `json:"text"`
}

// Moment counts how a slow reader's lists ended.
type Moment struct {
	Whole int // lists that showed one read snapshot
	Gone  int // lists that had to begin again
}

// Pages holds the time it takes to list one page: first of a small map, then of a map with ten
// times as many keys.
type Pages [2]time.Duration
