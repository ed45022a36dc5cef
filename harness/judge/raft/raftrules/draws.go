package raftrules

import (
	"hash/crc32"
	"math/rand/v2"

	"zeyrho/harness/rig/edgecase"
)

// circumstances is what the seed decides about a conversation, because its plot does not care. Zero is the plainest case.
type circumstances struct {
	nodeOffset     int  // where there are elections: the node's number, less one and modulo the size of the cluster
	firstValueSize int  // of the first write
	commitsLater   bool // played leaders announce a commit only in a later term than its entries', so logs are cut then

	// endsWithRestart is for written conversations. Few do, because a start is what a conversation costs most.
	endsWithRestart bool
}

func drawCircumstances(rng *rand.Rand) circumstances {
	return circumstances{
		nodeOffset:      rng.IntN(60), // a multiple of every size
		firstValueSize:  pick(rng, []int{0, 0, 0, 0, 0, edgecase.AboveSector, edgecase.AbovePage, edgecase.AboveBuffer}),
		commitsLater:    rng.IntN(2) == 0,
		endsWithRestart: rng.IntN(8) == 0,
	}
}

// circumstancesOf returns the circumstances of a written conversation. They are the same at each attempt.
func (s *suite) circumstancesOf(r rule) circumstances {
	return drawCircumstances(rand.New(rand.NewPCG(s.Seed, uint64(crc32.ChecksumIEEE([]byte(r.sentence))))))
}
