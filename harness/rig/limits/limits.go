// Package limits shrinks the steps' size limits, so that a short run reaches the code behind them.
//
// A snapshot is sent in pieces of 256 KiB, and a move copies 1,000 keys at a time. A simulated
// store holds a few keys, so it would never need a second piece or a second copy, although every
// real store of some size does. So a seed also draws the limits, and makes them small.
//
// In the steps, the limits are variables that nothing assigns to, and the sources carry no hooks. This package
// reaches them through the linker (variables.go), so the driver needs no build of the steps of its own.
// Only the driver calls Enable. In any other program, the limits keep their real values.
package limits

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"math/bits"
	"math/rand/v2"
	"slices"
	"strings"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// realValues has the real value of each limit that this program may change.
var realValues = map[string]int{}

// Enable lets this program change the limits of the steps that it contains. Call it once, at the start of main.
func Enable() {
	for _, l := range all {
		if l.get() != 0 {
			realValues[l.name] = l.get()
		}
	}
}

func isSettable(name string) bool { return realValues[name] != 0 }

// Values holds the limits that a run makes smaller, by names such as "catchup.pieceBytes". All
// others have their real values.
type Values map[string]int

// Draw makes about half of this program's limits small, down to 1. Every number of digits is
// equally likely. Runs that differ in seed or in name get different limits.
func Draw(seed uint64, name string) Values {
	v := Values{}
	for _, l := range all {
		stream := crc32.ChecksumIEEE([]byte(name + l.name)) // so that a new limit changes no other
		rng := rand.New(rand.NewPCG(seed, uint64(stream)))
		small := rng.IntN(2) == 0
		least := 1 << rng.IntN(bits.Len(uint(l.most)))
		value := min(least+rng.IntN(least), l.most)
		if small && isSettable(l.name) {
			v[l.name] = value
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
	if value, small := v[name]; (!small || value > most) && isSettable(name) {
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

// Settable returns an error if this program cannot change one of v.
func (v Values) Settable() error {
	for _, name := range slices.Sorted(maps.Keys(v)) {
		if !isSettable(name) {
			return fmt.Errorf("this program cannot change %s: only the driver can, and only while the step declares it as a variable", name)
		}
	}
	return nil
}

// Set gives the whole process the limits v, which must be Settable. No other goroutine may be
// running code of the steps.
func (v Values) Set() {
	for _, l := range all {
		if isSettable(l.name) {
			l.set(cmp.Or(v[l.name], realValues[l.name]))
		}
	}
}

// Now returns the present value of a limit. If this program cannot change it, known is false.
func Now(name string) (value int, known bool) {
	if !isSettable(name) {
		return 0, false
	}
	return all[slices.IndexFunc(all, func(l limit) bool { return l.name == name })].get(), true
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

func names() []string { return slicesx.Map(all, func(l limit) string { return l.name }) }
