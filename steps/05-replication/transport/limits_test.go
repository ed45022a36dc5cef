package transport_test

import (
	"bytes"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/02-concurrency/codec"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/transport"
)

// appendOf returns a message from n1 to n2 with these entries.
func appendOf(entries ...node.Entry) node.Message {
	return node.Message{From: 1, To: 2, Body: replication.AppendEntries{Entries: entries}}
}

// Together, the messages that gather while a link is slow are longer than a frame may be.
func TestAQueueOfTheLargestCommandsArrives(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		a := start(t, transport.Sender{Self: 1})
		b := start(t, transport.Sender{Self: 2})
		allQueued := make(chan struct{})
		a.Dial = func(network, address string, timeout time.Duration) (net.Conn, error) {
			<-allQueued
			return dial(network, address, timeout)
		}
		a.Set(2, b.Address)

		const messages = 34 // the first batch or the second has at least half of them
		record := bytes.Repeat([]byte("x"), codec.MaxSize)
		for i := range uint64(messages) {
			a.Send(appendOf(node.Entry{Index: i, Record: record}))
		}
		close(allQueued)

		for i := range uint64(messages) {
			got := b.next(t).Body.(replication.AppendEntries).Entries[0]
			require.Equal(t, i, got.Index)
			require.True(t, bytes.Equal(record, got.Record))
		}
	})
}

// A leader sends 1 MiB at a time and counts 16 bytes for an entry without a record.
func TestAMessageWithAsManyEntriesAsPossibleArrives(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		a := start(t, transport.Sender{Self: 1})
		b := start(t, transport.Sender{Self: 2})
		a.Set(2, b.Address)

		entries := make([]node.Entry, 1<<20/16+1)
		for i := range entries {
			entries[i].Position = node.Position{Index: 1<<63 + uint64(i), Term: 1 << 63}
		}
		a.Send(appendOf(entries...))
		require.Equal(t, appendOf(entries...), b.next(t))
	})
}
