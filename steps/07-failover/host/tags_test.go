package host_test

import (
	"log/slog"
	"net"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fxamacker/cbor/v2"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/transport"
	"zeyrho/steps/07-failover/host"
)

// releasedTags are the tags by which running nodes know each message. The transport derives a tag
// from the names of a type and its package, and a node silently drops a tag that it does not know.
var releasedTags = map[string]uint64{
	"replication.Append":   0xc560f14b,
	"replication.Inquiry":  0x648d2e0d,
	"replication.Progress": 0xe133c8ca,
	"replication.Ack":      0xf01b0b0b,
	"catchup.Offer":        0x87611975,
	"catchup.Want":         0x545b14ca,
	"catchup.Piece":        0xea7d9568,
	"election.VoteRequest": 0xaff2c1cd,
	"election.Vote":        0xa2df9403,
	"election.Wish":        0x2f1e65ae,
	"election.TimeoutNow":  0xd9cd276d,
	"election.Pace":        0x88a96243,
	"reads.ReadIndex":      0x4289a889,
	"reads.At":             0x0890884d,
	"controlplane.Report":  0x7be255ff,
	"controlplane.Order":   0xe86afeab,
	"host.whoLeads":        0x240e4e26,
}

func TestEveryMessageKeepsItsTagOnTheWire(t *testing.T) {
	tags := map[string]uint64{}
	for _, kind := range host.Kinds() {
		synctest.Test(t, func(t *testing.T) { tags[kind.String()] = tagOnTheWire(t, kind) })
	}
	assert.Equal(t, releasedTags, tags, "Older nodes cannot hear a message whose type was renamed or moved. Only add to releasedTags.")
}

// tagOnTheWire sends a message of that kind and returns the tag that arrives.
func tagOnTheWire(t *testing.T, kind reflect.Type) uint64 {
	near, far := net.Pipe()
	defer far.Close()
	sender := transport.New(t.Context(), transport.Config{
		Sender: transport.Sender{Self: 1},
		Kinds:  host.Kinds(),
		Log:    slog.New(slog.DiscardHandler),
		Dial:   func(string, string, time.Duration) (net.Conn, error) { return near, nil },
	})
	sender.Set(2, "127.0.0.1:1")
	sender.Send(node.Message{From: 1, To: 2, Body: reflect.Zero(kind).Interface()})

	var envelope struct{ Post []byte }
	require.NoError(t, cbor.NewDecoder(far).Decode(&envelope))
	require.NoError(t, cbor.NewEncoder(far).Encode("")) // accepted
	var post struct{ Messages []cbor.RawTag }
	require.NoError(t, cbor.Unmarshal(envelope.Post, &post))
	require.Len(t, post.Messages, 1)
	return post.Messages[0].Number
}
