package transport_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/05-replication/transport"
)

type history string

func (h history) History() string { return string(h) }

func (h history) Admit(_ transport.Sender, other string) error {
	if other != string(h) {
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
