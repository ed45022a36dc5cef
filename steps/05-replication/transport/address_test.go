package transport_test

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/transport"
)

// n1 has no configured address, so it can only announce the one in its list of members. n2 was down
// when that list was written.
func TestANodeIsAnsweredWhateverItsPeerHasMissed(t *testing.T) {
	const none, right, wrong = "none", "right", "wrong"
	for name, c := range map[string]struct{ known, listed string }{
		"n2 has missed n1's arrival": {known: none, listed: right},
		"n2 has missed n1's move":    {known: wrong, listed: right},
		"n1 has missed its own move": {known: right, listed: wrong},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				l := memnet.Listen(t, memnet.Address())
				addresses := map[string]string{right: l.Addr().String(), wrong: memnet.Address()}
				n1 := &peer{heard: make(chan node.Message, 1)}
				n1.Transport = transport.New(t.Context(), transport.Config{
					Self: 1, Log: slog.New(slog.DiscardHandler), Kinds: replication.Kinds, Dial: dial,
					Receive: func(m node.Message, _ int) bool {
						n1.heard <- m
						return true
					},
				})
				go n1.Serve(l)
				n2 := start(t, transport.Sender{Self: 2})
				n1.Set(1, addresses[c.listed])
				n1.Set(2, n2.Address)
				n2.Set(1, addresses[c.known])

				n1.Send(message)
				n2.next(t)
				answer := node.Message{From: 2, To: 1, Body: replication.AppendEntriesReply{Success: true}}
				n2.Send(answer)
				require.Equal(t, answer, n1.next(t))
			})
		})
	}
}
