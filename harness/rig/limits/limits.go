// Package limits shrinks the steps' size limits, so that a short run reaches the code behind them.
//
// A snapshot is sent in pieces of 256 KiB, and a move copies 1,000 keys at a time. A simulated
// store holds a few keys, so it would never need a second piece or a second copy, although every
// real store of some size does. So a seed also draws the limits, and makes them small.
//
// In the steps, the limits are constants, and the sources carry no hooks. The harness turns them
// into variables when it builds its driver: see Overlay. In any other program they stay
// constants, and Draw leaves them alone.
package limits

import (
	"flag"
	"fmt"
	"hash/crc32"
	"maps"
	"math/bits"
	"math/rand/v2"
	"path"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// limit is a constant of a step that a run may make smaller. It must not be part of a format, and
// clients must not need to know it.
type limit struct {
	dir      string // the directory of its package, below steps
	constant string
	kind     string // the type that its uses need: int or int64
	most     int    // the greatest value that a short run still reaches
}

func (l limit) name() string { return path.Base(l.dir) + "." + l.constant }

var all = []limit{
	{"03-server/server", "small", "int", 16},
	{"04-journal/durable", "batchBytes", "int", 256},
	{"04-journal/journal", "searchBytes", "int64", 256},
	{"04-journal/journal", "spacing", "int64", 1024},
	{"05-replication/guard", "compareBytes", "int", 512},
	{"05-replication/node", "applyBytes", "int", 1024},
	{"05-replication/node", "frameBytes", "int", 512},
	{"05-replication/node", "maxRecent", "int", 8192},
	{"05-replication/node", "turnBytes", "int", 512},
	{"05-replication/replication", "fewWriters", "int", 2},
	{"05-replication/replication", "maxBacklog", "int", 1024},
	{"05-replication/transport", "maxBatch", "int", 1024},
	{"06-catchup/catchup", "pieceBytes", "int64", 512},
	{"06-catchup/snapshot", "blockBytes", "int", 256},
	{"06-catchup/snapshot", "syncBytes", "int", 512},
	{"07-failover/members", "scanBytes", "int", 512},
	{"08-transactions/mvcc", "maxWritten", "int", 1 << 20},
	{"08-transactions/shards/partition", "maxWaiters", "int", 4},
	{"08-transactions/shards/rebalance", "MaxBytes", "int", 64},
	{"08-transactions/shards/rebalance", "MaxKeys", "int", 4},
	{"08-transactions/twophase", "Most", "int", 4},
	{"08-transactions/twophase", "maxPast", "int", 16},
}

// Values holds the limits that a run makes smaller, by names such as "catchup.pieceBytes". All
// others have their real values.
type Values map[string]int

// Draw makes about half of this program's limits small, down to 1. Every number of digits is
// equally likely. Runs that differ in seed or in name get different limits.
func Draw(seed uint64, name string) Values {
	v := Values{}
	for _, l := range all {
		stream := crc32.ChecksumIEEE([]byte(name + l.name())) // so that a new limit changes no other
		rng := rand.New(rand.NewPCG(seed, uint64(stream)))
		small := rng.IntN(2) == 0
		least := 1 << rng.IntN(bits.Len(uint(l.most)))
		value := min(least+rng.IntN(least), l.most)
		if small && variable(l.name()) != nil {
			v[l.name()] = value
		}
	}
	return v
}

// AtLeast raises a limit that is too small for the work of a run.
func (v Values) AtLeast(name string, least int) {
	if value, small := v[name]; small {
		v[name] = max(value, least)
	}
}

// AtMost makes a limit small, if it is not yet.
func (v Values) AtMost(name string, most int) {
	if value, small := v[name]; (!small || value > most) && variable(name) != nil {
		v[name] = most
	}
}

// Only returns the wanted limits. The name of a package stands for all its limits.
func (v Values) Only(wanted ...string) Values {
	some := maps.Clone(v)
	maps.DeleteFunc(some, func(name string, _ int) bool {
		pkg, _, _ := strings.Cut(name, ".")
		return !slices.Contains(wanted, pkg) && !slices.Contains(wanted, name)
	})
	return some
}

// Check returns an error if v names an unknown limit, or has an impossible value.
func (v Values) Check() error {
	for _, name := range slices.Sorted(maps.Keys(v)) {
		switch {
		case !slices.Contains(names(), name):
			return fmt.Errorf("there is no limit %q; there are %s", name, strings.Join(names(), ", "))
		case v[name] < 1:
			return fmt.Errorf("%s is %d, but a limit must be at least 1", name, v[name])
		}
	}
	return nil
}

// Settable returns an error if one of v is a constant in this program.
func (v Values) Settable() error {
	for _, name := range slices.Sorted(maps.Keys(v)) {
		if variable(name) == nil {
			return fmt.Errorf("%s is a constant in this program; only the driver that the harness builds can change it", name)
		}
	}
	return nil
}

// Set gives the whole process the limits v, which must be Settable. No other goroutine may be
// running code of the steps.
func (v Values) Set() {
	for _, l := range all {
		f := variable(l.name())
		if f == nil {
			continue
		}
		text := f.DefValue
		if value, small := v[l.name()]; small {
			text = strconv.Itoa(value)
		}
		_ = f.Value.Set(text) // a number always parses
	}
}

// Now returns the present value of a limit. If it is a constant in this program, known is false.
func Now(name string) (value int, known bool) {
	f := variable(name)
	if f == nil {
		return 0, false
	}
	value, err := strconv.Atoi(f.Value.String())
	return value, err == nil
}

// String lists the limits, as in "catchup.pieceBytes = 7, twophase.Most = 1".
func (v Values) String() string {
	parts := slicesx.Map(slices.Sorted(maps.Keys(v)), func(name string) string { return fmt.Sprintf("%s = %d", name, v[name]) })
	return strings.Join(parts, ", ")
}

// Note returns the sentence that tells a reader of a run's small limits.
func (v Values) Note() string { return notePrefix + v.String() }

// notePrefix is part of the format of a history.
const notePrefix = "small limits: "

// Event returns the note in which a history gives its small limits.
func (v Values) Event() history.Event { return history.Event{Kind: history.Note, Text: v.Note()} }

// IsNote reports whether e is such a note.
func IsNote(e history.Event) bool {
	return e.Kind == history.Note && strings.HasPrefix(e.Text, notePrefix)
}

func names() []string { return slicesx.Map(all, limit.name) }

// variable returns the variable that stands for a limit, or nil if this program has none. A step
// cannot import this package, so the variables are registered with package flag.
func variable(name string) *flag.Flag { return flag.Lookup(name) }
