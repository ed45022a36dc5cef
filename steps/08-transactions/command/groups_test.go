package command

import (
	"errors"
	"flag"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
	"zeyrho/steps/05-replication/host"
	"zeyrho/steps/08-transactions/shards/partition"
)

func TestByDefaultTwoGroupsShareThisMachineAndPartAtM(t *testing.T) {
	for name, want := range map[string]lab.Config{
		"a": {Dir: "data-a", Port: 7108, Known: true, Load: ""},
		"b": {Dir: "data-b", Port: 7118, Known: true, Load: "m"},
	} {
		g, c := &groupFlags{self: name}, lab.Config{Dir: "data"}
		require.NoError(t, g.configureCluster(&c))
		require.Equal(t, want, c)
		require.Equal(t, partition.Two, g.all, "each shell knows both groups")
	}

	alone := lab.Config{Dir: "data", Port: 7008}
	require.NoError(t, new(groupFlags).configureCluster(&alone))
	require.Equal(t, lab.Config{Dir: "data", Port: 7008}, alone)
	require.ErrorContains(t, (&groupFlags{self: "c"}).configureCluster(&alone), `there is no "c"`)
}

// lastRequest is a transport that notes the header of a request and sends nothing.
type lastRequest struct{ header http.Header }

func (l *lastRequest) RoundTrip(r *http.Request) (*http.Response, error) {
	l.header = r.Header
	return nil, errors.ErrUnsupported
}

func TestAShellAndItsNodesKeepToTheirUserUnlessTheyNameACluster(t *testing.T) {
	for name, c := range map[string]struct {
		serves, withParent bool
		flags              []string
		user               string
	}{
		"a shell":               {user: "1000"},
		"a shell's node":        {serves: true, withParent: true, user: "1000"},
		"a shell with -cluster": {flags: []string{"-cluster", "ours"}},
		"a shell with -connect": {flags: []string{"-connect", "URL"}, user: "1000"},
		"a node by hand":        {serves: true},
	} {
		g := &groupFlags{serves: c.serves, host: &host.Flags{WithParent: c.withParent}, book: partition.NewBook(nil)}
		g.flags = flag.NewFlagSet(name, flag.ContinueOnError)
		g.flags.StringVar(&g.host.Cluster, "cluster", "08-transactions", "")
		g.flags.String("connect", "", "")
		require.NoError(t, g.flags.Parse(c.flags))
		g.identify(1000)

		var sent lastRequest
		_, err := g.book.Wrap(&sent).RoundTrip(&http.Request{Header: http.Header{}})
		require.ErrorIs(t, err, errors.ErrUnsupported)
		require.Equal(t, c.user, sent.header.Get("User"), name)
	}
}
