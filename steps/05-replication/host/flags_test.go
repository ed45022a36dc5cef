package host_test

import (
	"errors"
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
	"zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/transport"
)

// hostFor returns the host that these flags describe. It opens no node, so nothing is sent to any peer.
func hostFor(t *testing.T, args string) (h *host.Host, err error) {
	t.Helper()
	enough := errors.New("no node is needed")
	_, err = labtest.Open(t, programOf(func(empty *host.Host) error {
		h = empty
		return enough
	}), args)
	if errors.Is(err, enough) {
		return h, nil
	}
	return nil, err
}

func TestAnAddressIsCheckedWhenItIsGiven(t *testing.T) {
	for args, want := range map[string]string{
		"-peers 1=127.0.0.1:7101,2=127.0.0.1:7102":                                  "",
		"-peers 1=:7101,2=db2:7102 -advertise http://db1:7001":                      "",
		"-peers 1=127.0.0.1:7101,2=127.0.0.1":                                       "n2 needs a HOST:PORT",
		"-peers 1=127.0.0.1:7101,2=nonsense:x":                                      "n2 needs a HOST:PORT",
		"-peers 1=127.0.0.1:7101,2=0.0.0.0:7102":                                    "n2 needs a HOST:PORT",
		"-peers 1=127.0.0.1:7101,2=127.0.0.1:7101":                                  "n1 and n2",
		"-peers 1=127.0.0.1:7101,2=127.0.0.1:7102 -advertise http://0.0.0.0:7001":   "-advertise",
		"-peers 1=127.0.0.1:7101,2=127.0.0.1:7102 -advertise http://[::]:7001":      "-advertise",
		"-peers 1=127.0.0.1:7101,2=127.0.0.1:7102 -advertise http://127.0.0.1:0":    "-advertise",
		"-peers 1=127.0.0.1:7101,2=127.0.0.1:7102 -advertise http://127.0.0.1:7001": "",
	} {
		_, err := hostFor(t, args+" -peer-listen 127.0.0.1:0")
		if want == "" {
			require.NoError(t, err, args)
		} else {
			require.ErrorContains(t, err, want, args)
		}
	}
}

func TestAListOfPeersMayComeFromAFile(t *testing.T) {
	var f *host.Flags
	flags := flag.NewFlagSet("", flag.ContinueOnError)
	host.Step{Flags: func(_ *flag.FlagSet, all *host.Flags) { f = all }}.Program("test").Flags(flags)
	require.NoError(t, flags.Set("peers", "\ufeff1=a:1, 2=b:2\r\n"))
	require.Equal(t, map[node.ID]string{1: "a:1", 2: "b:2"}, f.Peers)
}

func TestANodeTellsItsPeersWhatItsFlagsSay(t *testing.T) {
	h, err := hostFor(t, "")
	require.NoError(t, err)
	require.Equal(t, transport.Sender{Cluster: "test", Self: 1, URL: "http://127.0.0.1:7001"}, h.Transport.Sender)
	require.Equal(t, "127.0.0.1:0", h.Flags.PeerListen)

	own := labtest.FreeAddress(t)
	args := "-id 2 -cluster blue -advertise http://127.0.0.1:80 -peers 1=127.0.0.1:7101,2=" + own
	h, err = hostFor(t, args)
	require.NoError(t, err)
	require.Equal(t, transport.Sender{Cluster: "blue", Self: 2, URL: "http://127.0.0.1:80", Address: own}, h.Transport.Sender)
	require.Equal(t, own, h.Flags.PeerListen)

	h, err = hostFor(t, args+" -peer-listen 127.0.0.1:0")
	require.NoError(t, err)
	require.Equal(t, "127.0.0.1:0", h.Flags.PeerListen)
}

func TestTheQueueOfANodeHasTheSizeThatItsFlagsSay(t *testing.T) {
	h, _ := serve(t, "-queue-bytes 99 -queue-wait 3s")
	require.Equal(t, 99, h.Loop.Room)
	require.Equal(t, 3*time.Second, h.Loop.Wait)
}

func TestEachNodeHasADirectoryOfItsOwn(t *testing.T) {
	home := t.TempDir()
	t.Setenv("XDG_STATE_HOME", home)
	first, _ := serve(t, "-id 1 -dir=")
	second, _ := serve(t, "-id 2 -dir=")
	for _, dir := range []string{first.Flags.Dir, second.Flags.Dir} {
		require.DirExists(t, dir)
		require.True(t, strings.HasPrefix(dir, home), dir)
	}
	require.NotEqual(t, first.Flags.Dir, second.Flags.Dir)
}
