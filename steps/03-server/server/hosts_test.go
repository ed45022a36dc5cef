package server_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/03-server/server"
)

func TestAServerHasTheNamesInItsFlags(t *testing.T) {
	machine, err := os.Hostname()
	require.NoError(t, err)

	require.Equal(t, []string{"127.0.0.1:1"}, server.OwnHosts("127.0.0.1:1", ""))
	require.Equal(t, []string{"inner:1", "outer.example:2"}, server.OwnHosts("inner:1", "http://outer.example:2"))
	for _, everywhere := range []string{":1", "0.0.0.0:1", "[::]:1"} {
		require.Equal(t, []string{everywhere, machine}, server.OwnHosts(everywhere, ""))
	}
}
