package labtest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNoAddressIsGivenOutTwice(t *testing.T) {
	given := map[string]bool{}
	for range 500 { // among this many, the system's own choice of a port repeats
		address := FreeAddress(t)
		require.False(t, given[address], address)
		given[address] = true
	}
}
