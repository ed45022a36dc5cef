package host

import (
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

func TestFreeBlocksAreNotCountedInTheSizeOfATransfer(t *testing.T) {
	shared := unix.Statfs_t{Bavail: 10, Frsize: 4 << 10, Bsize: 1 << 20}
	require.EqualValues(t, 40<<10, availableBytes(&shared))
}
