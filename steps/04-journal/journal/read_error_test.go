package journal_test

import (
	"errors"
	"maps"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/journal"
)

func TestNothingIsCutAfterAReadError(t *testing.T) {
	failures := 0
	for n := 1; ; n++ {
		m := threeFrames(3, 2).withBadSecondFrame().failingRead(n)
		before := m.bytes()
		_, _, err := replay(m)
		if m.count("read") < n {
			break
		}
		failures++

		const story = "Frame 2 is bad, frame 3 proves that it was synced, and read %d of the disk fails.\n"
		if !maps.Equal(before, m.bytes()) {
			t.Fatalf(story+"The log was cut, with acknowledged writes in it. A search that fails has not shown that there is no proof.", n)
		}
		if !errors.Is(err, syscall.EIO) || errors.Is(err, journal.ErrDamaged) {
			t.Fatalf(story+"Open must return the disk's error, and not call it damage. It returns: %v", n, err)
		}
	}
	require.GreaterOrEqual(t, failures, 3, "Open must read the header, the frames, and the bytes after the bad frame")
}
