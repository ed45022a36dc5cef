package launch

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/curl"
)

// The pages of both parts run the launcher with our answers: see harness/site/cmd/listings. These tests are for the rest.

func serving(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func answering(t *testing.T, status int, body string) string {
	return serving(t, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		io.WriteString(w, body)
	})
}

func TestTheGatewayFindsTheLeader(t *testing.T) {
	dead := labtest.FreeAddress(t)
	g := gateway{client: curl.OneShot(), nodes: []string{dead, answering(t, 503, ""), answering(t, 412, "here")}}
	a := g.ask(t.Context(), curl.Request{Method: http.MethodPut, Path: "/kv/k"})
	assert.Equal(t, "412 here", fmt.Sprint(a.StatusCode, " ", a.Text))

	g = gateway{client: curl.OneShot(), nodes: []string{answering(t, 200, `{"Status":503}`), answering(t, 200, `{"Status":400}`)}}
	assert.JSONEq(t, `{"Status":400}`, g.ask(t.Context(), curl.Request{Method: http.MethodPost, Path: "/rpc/SetMembers"}).Text)
}

func TestAValueIsNotTakenForAStatus(t *testing.T) {
	g := gateway{client: curl.OneShot(), nodes: []string{answering(t, 200, `{"Status":503}`), answering(t, 404, "")}}
	assert.Equal(t, 200, g.ask(t.Context(), curl.Request{Method: http.MethodGet, Path: "/kv/k"}).StatusCode)
}

func TestTheGatewayNeverRepeatsWhatMayHaveHappened(t *testing.T) {
	var repeated atomic.Bool
	next := serving(t, func(http.ResponseWriter, *http.Request) { repeated.Store(true) })
	hangsUp := serving(t, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	for first, want := range map[string]int{hangsUp: http.StatusBadGateway, answering(t, 500, ""): 500} {
		g := gateway{client: curl.OneShot(), nodes: []string{first, next}}
		assert.Equal(t, want, g.ask(t.Context(), curl.Request{Method: http.MethodPut, Path: "/kv/k"}).StatusCode)
	}
	assert.False(t, repeated.Load())
}

func TestTheLoadNoticesALostWrite(t *testing.T) {
	forgetful := &gateway{client: curl.OneShot(), nodes: []string{serving(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			io.WriteString(w, "7")
		}
	})}}
	var l load
	require.True(t, l.increment(t.Context(), forgetful))
	require.Empty(t, l.loss)
	l.increment(t.Context(), forgetful)
	assert.Equal(t, "the count 8 was acknowledged, and a later read found 7", l.loss)
}

func TestTheShellSaysWhatToTypeInstead(t *testing.T) {
	sh := &shell{nodes: []*node{{Name: "n1"}}, gateway: new(gateway), out: io.Discard}
	for line, want := range map[string]string{
		"kill n9":  "status lists them",
		"kill n1":  "n1 is not running",
		"kill":     "type help",
		"load off": `"load" starts one`,
	} {
		assert.ErrorContains(t, sh.obey(strings.Fields(line)), want)
	}
	sh.gateway = nil
	assert.ErrorContains(t, sh.obey([]string{"load"}), "type help")
}

func TestALaunchThatCannotWorkSaysWhy(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	for args, want := range map[string]string{
		"-part paxos -- true":           "there is no part",
		"-part shards":                  "which program?",
		"-part shards -- no-such-file":  "there is no program",
		"-part shards -port 80 -- true": "choose one from 1024",
		fmt.Sprint("-part members -port ", taken.Addr().(*net.TCPAddr).Port, " -- true"): "is in use",
	} {
		status, err := run(t.Context(), strings.Fields(args), nil, strings.NewReader(""), io.Discard)
		assert.Equal(t, cmdline.ExitUsage, status, args)
		assert.ErrorContains(t, err, want, args)
	}
}
