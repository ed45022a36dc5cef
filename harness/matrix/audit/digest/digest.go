// Package digest finds the key in which two copies of a map differ.
package digest

import (
	"fmt"
	"hash/maphash"
	"iter"

	"zeyrho/harness/rig/describe"
	"zeyrho/steps/01-map/kv"
)

// Map stands for the items of a map, in a form that is cheap to keep. It can be compared only
// within the process that made it.
type Map []item

// item stands for a key and its value.
type item struct {
	key     string
	version kv.Version
	begins  string // enough of the value to show
	size    int
	sum     uint64
}

var seed = maphash.MakeSeed()

// Of returns the digest of items, which must come in the order of their keys.
func Of(items iter.Seq[kv.Item]) (m Map) {
	const shown = 24
	for it := range items {
		begins := string(it.Value[:min(len(it.Value), shown)])
		m = append(m, item{it.Key, it.Version, begins, len(it.Value), maphash.Bytes(seed, it.Value)})
	}
	return m
}

func (it item) String() string {
	value := describe.Quote(it.begins)
	if it.size > len(it.begins) {
		value += fmt.Sprintf("… (%d bytes)", it.size)
	}
	return fmt.Sprintf("%s (version %d)", value, it.version)
}

// Difference describes the first key in which have differs from want. It returns "" if there is none.
func Difference(have, want Map) string {
	for len(have) > 0 && len(want) > 0 && have[0] == want[0] {
		have, want = have[1:], want[1:]
	}
	switch {
	case len(have) == 0 && len(want) == 0:
		return ""
	case len(have) == 0 || len(want) > 0 && want[0].key < have[0].key:
		return fmt.Sprintf("it lacks the key %s, which should be %v", describe.Quote(want[0].key), want[0])
	case len(want) == 0 || have[0].key < want[0].key:
		return fmt.Sprintf("its key %s is %v, and should be absent", describe.Quote(have[0].key), have[0])
	}
	return fmt.Sprintf("its key %s is %v, and should be %v", describe.Quote(have[0].key), have[0], want[0])
}
