package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheAcknowledgedWriteSurvivesAndTheTornOneDoesNot(t *testing.T) {
	var narrative strings.Builder
	left, err := crash(&narrative)
	require.NoError(t, err)
	restart(&narrative, left)
	require.Regexp(t, `^Alice: put seats 40
    the store appends a frame of \d+ bytes
    the store syncs
    the store says ok
Bob: put seats 39
    the store appends a frame of \d+ bytes
The power fails. \d+ of those bytes are on the disk.
The store starts again.
Alice: get seats
    the store says "40"
$`, narrative.String())
}

func TestAJournalThatIsRefusedEndsTheNarrativeInOneLine(t *testing.T) {
	var narrative strings.Builder
	left, err := crash(&narrative)
	require.NoError(t, err)
	left.Flip(left.Names()[0], 40, 0) // damage the first frame, whose sync Alice's frame proves
	restart(&narrative, left)
	require.Regexp(t, "again.\n    it does not open: the journal is damaged\n$", narrative.String())
}
