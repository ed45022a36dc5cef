package sharding

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"unicode"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig/edgecase"
	"zeyrho/harness/util/slicesx"
)

// This file holds the names, values and amounts that the seed chooses from.

// largestShard is the size of a shard that every store must move. The protocol's limit is half a megabyte.
const largestShard = 450_000

// oddKeyEnds returns what may follow a key's shard. A narrative shows keys as they are, so none has a control character.
func oddKeyEnds() []string {
	breaksLine := func(key string) bool { return strings.ContainsFunc(key, unicode.IsControl) }
	return append(slices.DeleteFunc(edgecase.Keys(), breaksLine), "")
}

var oddValues = append(edgecase.Values(), strings.Repeat("0123456789", edgecase.AbovePage/10))

// style is what is odd about a conversation. A few oddities at a time find more than all at once.
type style struct {
	hasOddShards, hasOddValues bool
	keyEnds                    []string // three of them
}

func (m *model) drawStyle() style {
	drawn := style{hasOddShards: m.oneIn(2), hasOddValues: m.oneIn(2), keyEnds: []string{"1", "2", "3"}}
	if m.oneIn(2) {
		drawn.keyEnds = shuffled(m.Rand, oddKeyEnds())[:3]
	}
	return drawn
}

// drawKeyEnd returns an odd end for a key, or mostly none.
func (m *model) drawKeyEnd() string {
	if m.oneIn(4) {
		return "-" + pick(m.Rand, oddKeyEnds())
	}
	return ""
}

func (m *model) oneIn(n int) bool { return m.Rand.IntN(n) == 0 }

func pick[T any](rng *rand.Rand, from []T) T { return from[rng.IntN(len(from))] }

func shuffled[T any](rng *rand.Rand, all []T) []T {
	return slicesx.Map(rng.Perm(len(all)), func(i int) T { return all[i] })
}

// unusedShard returns a shard that nobody has touched: an odd one while they last, or else the most readable.
// None has the name of a group.
func (m *model) unusedShard(odd bool) *shard {
	const more = 'Ā' // the start of several hundred Latin letters
	names := strings.Split("tuvwxyzdefghijklmnopqrsABCDEFGHIJKLMNOPQRSTUVWXYZ", "")
	if odd {
		names = append(shuffled(m.Rand, edgecase.Characters()), names...)
	}
	for i := 0; ; i++ {
		name := string(more + rune(i))
		if i < len(names) {
			name = names[i]
		}
		if m.shards[name] == nil && !m.taken[name] {
			m.taken[name] = true
			return m.shardOf(name)
		}
	}
}

// noise returns a value that no store can compress.
func (m *model) noise(size int) string {
	var value []byte
	for len(value) < size {
		value = binary.LittleEndian.AppendUint64(value, m.Rand.Uint64())
	}
	return string(value[:size])
}

// fill gives an empty shard many keys, or large values.
func (m *model) fill(sh *shard) {
	switch m.Rand.IntN(3) {
	case 0:
		m.putMany(sh, 1100) // more than a page of most lists
	case 1:
		m.send(sh.owner, putOf(sh.name+"1", m.noise(largestShard)))
	default:
		for i := range 3 {
			m.send(sh.owner, putOf(fmt.Sprint(sh.name, i+1), m.noise(m.Rand.IntN(largestShard/3))))
		}
	}
}

// putMany writes n keys of a shard in one transaction.
func (m *model) putMany(sh *shard, n int) {
	many := testbed.Txn{Put: map[string]string{}}
	for i := range n {
		many.Put[fmt.Sprint(sh.name, i)] = fmt.Sprint(i)
	}
	w := txnOf(many)
	w.request.Text = fmt.Sprintf("txn {put %s0 to %[1]s%d}", sh.name, n-1)
	m.send(sh.owner, w)
}
