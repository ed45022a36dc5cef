package clustersim

import (
	"hash/maphash"
	"math/bits"
)

// hash is a running checksum. If anything added to it differs, the sum almost certainly does too.
type hash uint64

func (h *hash) add(x uint64) {
	hi, lo := bits.Mul64(uint64(*h)^x^0x9e3779b97f4a7c15, 0xd6e8feb86659fd93)
	*h = hash(hi ^ lo ^ bits.RotateLeft64(x, 29))
}

var seed = maphash.MakeSeed()

// bytes adds b. The sum differs from process to process, so it is good only for comparing.
func (h *hash) bytes(b []byte) { h.add(maphash.Bytes(seed, b)) }
