package host

import (
	"flag"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/05-replication/node"
)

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
		f, flags := new(Flags), flag.NewFlagSet("", flag.ContinueOnError)
		flags.SetOutput(io.Discard)
		f.register(flags, "test", 1)
		err := flags.Parse(strings.Fields(args))
		if err == nil {
			err = f.complete("127.0.0.1:7001")
		}
		if want == "" {
			require.NoError(t, err, args)
		} else {
			require.ErrorContains(t, err, want, args)
		}
	}
}

func TestAListOfPeersMayComeFromAFile(t *testing.T) {
	var f Flags
	require.NoError(t, f.setPeers("\ufeff1=a:1, 2=b:2\r\n"))
	require.Equal(t, map[node.ID]string{1: "a:1", 2: "b:2"}, f.Peers)
}

func TestAMemberIsNamedByItsNumberAlone(t *testing.T) {
	for path, ok := range map[string]bool{"/members/2": true, "/members/n2": true, "/members/x/y/2": false, "/members/2/": false, "/members/": false} {
		_, err := memberOf(httptest.NewRequest(http.MethodDelete, path, nil))
		require.Equal(t, ok, err == nil, path)
	}
}
