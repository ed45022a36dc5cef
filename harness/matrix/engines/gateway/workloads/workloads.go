// Package workloads has the clients that run behind the bad gateway: random requests while faults
// strike, and afterwards drills, in which one client meets chosen mishaps and checks every answer.
package workloads

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
)

// Config is what a workload is run with.
type Config struct {
	Column  string // the step, as a column of the matrix
	Seed    uint64
	Clients int
	Ops     int // across all clients
}

// Named returns the workload with that name, or nil.
func Named(name string) func(*gateway.Deployment, Config) {
	return map[string]func(*gateway.Deployment, Config){
		"keys": useKeys, "lists": useLists, "transfers": useAccounts,
		"moving-keys": moveKeys, "moving-lists": moveLists, "moving-transfers": moveAccounts, "movers": drillMoves,
	}[name]
}

// triesFixedCases reports whether the run with this seed sends the requests that are the same in
// every run. Every third run is enough for those.
func (c Config) triesFixedCases() bool { return c.Seed%3 == 1 }

// pick returns one of its choices.
func pick[T any](rng *rand.Rand, choices ...T) T { return choices[rng.IntN(len(choices))] }

// inTurn returns one of its choices, and for the next seed the next one.
func inTurn[T any](seed uint64, choices ...T) T { return choices[seed%uint64(len(choices))] }

// drawSettings draws the settings of one group. Some have less room than the clients need.
func drawSettings(rng *rand.Rand) gateway.Settings {
	return gateway.Settings{Nodes: 3, Sessions: pick(rng, 4, 100, 100), Room: pick(rng, 200, 1<<20, 1<<20)}
}

// drawGroups draws the settings of up to three groups, whose borders are among keys.
func drawGroups(rng *rand.Rand, keys []string) gateway.Settings {
	s := drawSettings(rng)
	for _, i := range rng.Perm(len(keys) - 1)[:pick(rng, 0, 1, 1, 2, 2, 2)] {
		s.Borders = append(s.Borders, keys[1+i])
	}
	slices.Sort(s.Borders)
	s.Nodes = pick(rng, 1, 1, 1, 3) // the faults between groups need no followers, and those cost the most
	return s
}

// drawPatience draws the settings of a client. Most give up before a streak of faults is over.
func drawPatience(rng *rand.Rand) client.Config {
	return client.Config{
		Attempts:   pick(rng, 2, 3, 4, 8),
		TryTimeout: pick(rng, 100*time.Millisecond, 700*time.Millisecond, 3*time.Second),
		Timeout:    3 * time.Second,
		Backoff:    20 * time.Millisecond,
	}
}

// stormLasts is the time after which clients begin nothing more, however little they have done.
const stormLasts = 8 * time.Second

// keepAsking calls ask up to n times, with pauses. Now and then it loses interest in the middle of
// a call, as if the client had died there.
func keepAsking(rng *rand.Rand, n int, ask func(context.Context)) {
	began := time.Now()
	for i := 0; i < n && time.Since(began) < stormLasts; i++ {
		patience := 3 * time.Second
		if rng.IntN(8) == 0 {
			patience = time.Duration(rng.Int64N(int64(80 * time.Millisecond)))
		}
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		ask(ctx)
		cancel()
		time.Sleep(time.Duration(rng.Int64N(int64(100 * time.Millisecond))))
	}
}

// violation is the panic with which need ends a drill.
type violation struct{ error }

// need ends a drill with a violation unless ok is true.
func need(ok bool, format string, args ...any) {
	if !ok {
		panic(violation{fmt.Errorf(format, args...)})
	}
}

// must ends a drill with a violation unless err is nil.
func must(err error) { need(err == nil, "%w", err) }

// firstViolation calls drill, and returns the violation with which need has ended it, or nil. Any
// other panic goes on, so that the bubble records a crash.
func firstViolation(drill func()) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case violation:
			err = p.error
		default:
			panic(p)
		}
	}()
	drill()
	return nil
}

// expectNil records under checker whether err is nil, and reports that.
func expectNil(w *gateway.Deployment, checker string, err error, otherwise string) bool {
	if err != nil {
		w.Expect(checker, false, "%v", err)
		return false
	}
	w.Expect(checker, true, "%s", otherwise)
	return true
}

// outcomeOf puts the answer to a write into words.
func outcomeOf(r kv.Result, err error) string {
	switch {
	case err != nil:
		return fmt.Sprintf("the error %q", err)
	case r.Status == kv.Done:
		return fmt.Sprint("done, at version ", r.Version)
	case r.Status == kv.Conflict:
		return fmt.Sprint("a conflict with version ", r.Version)
	}
	return "that there is no such key"
}

// listValues puts the contents of a store into words.
func listValues(values map[string]string) string {
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(values)) {
		pairs = append(pairs, fmt.Sprintf("%q = %q", key, values[key]))
	}
	return cmp.Or(strings.Join(pairs, ", "), "nothing")
}
