package node_test

import (
	"encoding/hex"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
)

const journalFile = "00000000000000000001.journal"

// twoFrames returns the disk of a node that has written two frames in the term which it returns,
// and the offset of the second frame.
func twoFrames(t *testing.T, leader node.ID) (d *script.Memory, term node.Term, second int) {
	d = script.NewMemory()
	r, err := open(d)
	require.NoError(t, err)
	lead(r, leader)
	for range 2 {
		second = len(d.Bytes(journalFile))
		write(r, 1)
		require.NoError(t, r.Sync())
	}
	require.NoError(t, r.Close())
	return d, r.Term, second
}

// restart opens d, lets the node run one turn, and returns the hard state that the next start finds.
func restart(t *testing.T, d *script.Memory, turn func(*node.Replica)) node.HardState {
	r, err := open(d)
	require.NoError(t, err)
	turn(r)
	require.NoError(t, r.Sync())
	require.NoError(t, r.Close())

	r, err = open(d)
	require.NoError(t, err)
	require.NoError(t, r.Close())
	return r.HardState
}

func idle(*node.Replica) {}

func breakOff(d *script.Memory, size int) {
	d.Change(journalFile, func(b []byte) []byte { return b[:size] })
}

func TestOnlyAFrameThatEndsEarlyIsKnownToBeUnacknowledged(t *testing.T) {
	whole, term, second := twoFrames(t, 2)
	for at := second; at < len(whole.Bytes(journalFile)); at++ {
		rotten := whole.After(script.Kept)
		rotten.Flip(journalFile, int64(at), 7)
		require.Equal(t, term, restart(t, rotten, idle).LostIn(), "byte %d has rotted", at)

		unfinished := whole.After(script.Kept)
		breakOff(unfinished, at)
		require.Zero(t, restart(t, unfinished, idle).LostIn(), "the write broke off at byte %d", at)
	}
}

func TestALossKeepsItsTermUntilTheLogIsRepaired(t *testing.T) {
	d, term, second := twoFrames(t, 2)
	d.Flip(journalFile, int64(second), 0)

	s := restart(t, d, func(r *node.Replica) { lead(r, 3); write(r, 1) })
	require.Equal(t, term, s.LostIn(), "a later term")

	breakOff(d, second+1)
	s = restart(t, d, func(r *node.Replica) { write(r, 1) })
	require.Equal(t, term, s.LostIn(), "an unfinished write")

	d.Flip(journalFile, int64(second), 0)
	s = restart(t, d, idle)
	require.Equal(t, term.Next(3), s.LostIn(), "another loss")

	s = restart(t, d, func(r *node.Replica) { r.Torn = false })
	require.Zero(t, s.LostIn(), "a repair")
}

func TestALeaderWhoseFirstEntryEndsEarlyKnowsThatItWasSynced(t *testing.T) {
	d, _, _ := twoFrames(t, 2)
	size := len(d.Bytes(journalFile))
	led := restart(t, d, func(r *node.Replica) { lead(r, 1); write(r, 1) })

	breakOff(d, size+1)
	require.Equal(t, led.Term, restart(t, d, idle).LostIn())
}

func TestTheEpochFileOfATornLogOpensInEveryFormat(t *testing.T) {
	for file, lostIn := range map[string]string{
		"7a657972686f30350700000000000000030002000000000000000100becdabde":                     "2.n3",
		"7a657972686f303507000000000000000300020000000000000001000100e92130d1":                 "2.n3",
		"7a657972686f3035070000000000000003000200000000000000010001000200010000000000a45a0627": "1.n2",
	} {
		contents, err := hex.DecodeString(file)
		require.NoError(t, err)
		d, _, _ := twoFrames(t, 2)
		d.Change("epoch", func([]byte) []byte { return contents })

		s := restart(t, d, idle)
		require.Equal(t, "2.n3", s.Term.String())
		require.Equal(t, lostIn, s.LostIn().String(), "%d bytes", len(contents))
	}
}

func TestADamagedEpochFileOf32BytesIsRefused(t *testing.T) {
	contents, err := hex.DecodeString("7a657972686f30350700000000000000030002000000000000000100becdabde")
	require.NoError(t, err)
	contents[17] ^= 1
	d := script.NewMemory()
	r, err := open(d)
	require.NoError(t, err)
	require.NoError(t, r.Sync())
	require.NoError(t, r.Close())
	d.Change("epoch", func([]byte) []byte { return contents })

	_, err = open(d)
	require.ErrorContains(t, err, "damaged")
}

func TestAnEpochFileKeepsItsPromise(t *testing.T) {
	contents, err := hex.DecodeString("7a657972686f303507000000000000000300020000000000000000000100000000000000000000e40b54020000003f736d10")
	require.NoError(t, err)
	d, _, _ := twoFrames(t, 2)
	d.Change("epoch", func([]byte) []byte { return contents })

	s := restart(t, d, idle)
	require.Equal(t, "2.n3", s.Term.String())
	require.Equal(t, 10*time.Second, s.LeaseBound)
}
