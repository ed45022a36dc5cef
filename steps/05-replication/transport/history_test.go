package transport_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/origin"
	"zeyrho/steps/05-replication/transport"
)

type history string

func (h history) History() string { return string(h) }

func (h history) Admit(c origin.Contact) error {
	if c.History != string(h) {
		return errors.New("another history")
	}
	return nil
}

func TestAnotherHistoryIsRefusedBeforeItsAddressIsLearnt(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		trial := start(t, transport.Sender{Self: 1, URL: "http://trial"})
		original := start(t, transport.Sender{Self: 2})
		trial.History, original.History = history("1-a"), history("")
		original.Set(1, "original:1")
		trial.Set(2, original.Address)
		trial.Send(message)

		require.Eventually(t, func() bool { return trial.Peer(2).Lost == 1 }, tooLong, time.Millisecond)
		require.Contains(t, trial.Peer(2).LastError, "n2 refuses n1: another history")
		require.Equal(t, "n2 refuses n1: another history", original.Alarm())
		require.Equal(t, "original:1", original.Peer(1).Address)
		require.Empty(t, original.Peer(1).URL)
		require.Empty(t, original.heard)
	})
}

// contacts is a History that admits everything, and passes on what it was asked.
type contacts chan origin.Contact

func (contacts) History() string { return origin.NoHistory }

func (all contacts) Admit(c origin.Contact) error {
	all <- c
	return nil
}

func TestAnAddressIsConfirmedOnlyByTheOperatorOrByItsNode(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		sender, empty := start(t, transport.Sender{Self: 1}), start(t, transport.Sender{Self: 4})
		seen := make(contacts, 1)
		empty.History = seen
		contact := func() [2]bool {
			sender.Send(node.Message{To: 4, Body: message.Body})
			c := <-seen
			return [2]bool{c.SenderIsNamed, c.AddressIsConfirmed}
		}

		sender.Set(4, empty.Address) // as from the log
		sender.Name(4, "trial:4")
		empty.Name(1, "original:1")
		require.Equal(t, [2]bool{false, false}, contact())

		sender.Name(4, empty.Address)
		require.Equal(t, [2]bool{false, true}, contact())

		sender.Name(4, "earlier:4")
		empty.Name(1, sender.Address)
		require.Equal(t, [2]bool{true, false}, contact())

		empty.Send(node.Message{To: 1, Body: message.Body})
		<-sender.heard
		require.Equal(t, [2]bool{true, true}, contact())
	})
}
