//go:build !nohttp

package matrix

import (
	"hash/crc32"

	"github.com/fxamacker/cbor/v2"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/curl"
)

// protocolStamp is a copy of step 05's transport.Stamp, because this package imports no step.
const protocolStamp = "protocol 4: "

// post sends one node a message in the name of another, claiming to belong to the given cluster. It
// returns the reason for the refusal, if any. The bits in flipped are changed after the checksum
// has been computed.
func post(c *rig.Cluster, cluster string, from, to int, flipped byte) (refusal string, err error) {
	conn, err := curl.Dial(c.R.Ctx, c.Node(to).PeerAddr)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	text, err := cbor.Marshal(struct {
		Cluster  string
		Self, To int
		URL      string
		Messages [][2]string // each has a body and a header
	}{protocolStamp + cluster, from, to, c.ClientProxies[from-1].URL(), [][2]string{{"no", "more"}}})
	sum := crc32.ChecksumIEEE(text)
	text[len(text)-1] ^= flipped
	if err == nil {
		err = cbor.NewEncoder(conn).Encode(map[string]any{"Sum": sum, "Post": text})
	}
	if err == nil {
		err = cbor.NewDecoder(conn).Decode(&refusal)
	}
	return refusal, err
}
