package sharding

import (
	"net/http"

	"zeyrho/harness/judge/parts/testbed"
)

// checkDropsFreeTheDisk has g, a single node, drop more data than stage 06 lets it keep. No answer shows whether
// a copy was deleted, but the size of DIR does.
func (m *model) checkDropsFreeTheDisk(g *testbed.Group) {
	const shards, megabyte = 10, 1e6
	const slack, timesLive, filler = 4 << 20, 10, 8 << 10 // stage 06's bound, and the value that forces a snapshot
	live := filler
	for _, sh := range m.checkedShards() {
		if sh.owner == g {
			live += sh.size()
		}
	}
	m.NewNarrative()
	first := m.diskUseAfterDrops(g, shards)
	if first <= int64(slack+timesLive*live) {
		return
	}
	// A database's file may never shrink, but then it does not grow a second time.
	if second := m.diskUseAfterDrops(g, shards); second > first+shards*largestShard/2 {
		m.Suspect("A drop must delete the shard's keys, or every group keeps each shard that it has ever had.", func() {
			m.Fail("%s holds almost no data, but its DIR has grown to %.1f MB, and then to %.1f MB. It may hold ten times the live data plus 4 MiB.",
				g.Name, float64(first)/megabyte, float64(second)/megabyte)
		})
	}
}

// diskUseAfterDrops fills, freezes and drops some shards at g. The judge plays their destination.
func (m *model) diskUseAfterDrops(g *testbed.Group, shards int) int64 {
	for range shards {
		sh := m.unusedShard(false)
		sh.unchecked = true
		m.Unrecorded(func() {
			m.Omit(m.Expect(g, testbed.Put(sh.name+"1", m.noise(largestShard)), http.StatusOK).Line)
		})
		for _, do := range []string{freeze, drop} {
			m.Omit(m.Expect(g, step{do, sh.name, 1}.request(nil), http.StatusOK).Line)
		}
	}
	m.Note(g.Name, "gets %d shards of %d bytes each, and freezes and drops them", shards, largestShard)
	m.snapshot(g)
	return g.DiskUse(1)
}
