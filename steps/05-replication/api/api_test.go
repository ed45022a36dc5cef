package api_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/api"
	"zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/store"
)

// pair is two nodes and their servers. The first node leads.
type pair struct {
	nodes  [2]*store.Node
	stores [2]*api.Store
	urls   [2]string   // "" if a node's URL is unknown
	cut    atomic.Bool // if set, no message arrives
}

func start(t *testing.T) *pair {
	p := new(pair)
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error)
	for i := range p.nodes {
		id, loop := node.ID(i+1), node.NewLoop()
		c := store.Config{Self: id, Replication: replication.Config{Peers: []node.ID{3 - id}}}
		if i == 0 {
			c.Replication.New = new(machine.Settings)
		}
		n, err := store.Open(c, loop, script.NewMemory())
		require.NoError(t, err)
		p.nodes[i] = n
		p.stores[i] = &api.Store{Loop: loop, ClientURL: func(other node.ID) string {
			if other == id || other == 0 {
				return ""
			}
			return p.urls[other-1]
		}}
	}
	for i, n := range p.nodes {
		go func() {
			ended <- p.stores[i].Loop.Run(ctx, &n.Node, func(m node.Message) {
				if !p.cut.Load() {
					p.stores[m.To-1].Loop.Tell(m, 0)
				}
			})
		}()
	}
	t.Cleanup(func() {
		stop()
		require.NoError(t, <-ended)
		require.NoError(t, <-ended)
	})
	_, err := p.stores[0].Do(ctx, kv.Put("k", []byte("v")))
	require.NoError(t, err)
	return p
}

// serve starts serving clients on the network of memnet.
func (p *pair) serve(t *testing.T) {
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error)
	for i, s := range p.stores {
		l := memnet.Listen(t, memnet.Address())
		p.urls[i] = "http://" + l.Addr().String()
		go func() {
			ended <- server.New(s, server.Config{Log: slog.New(slog.DiscardHandler), Wrap: s.Wrap}).Run(ctx, l)
		}()
	}
	t.Cleanup(func() {
		stop()
		require.NoError(t, <-ended)
		require.NoError(t, <-ended)
	})
}

// get asks one node and follows no redirects.
func (p *pair) get(t *testing.T, at int, path string) (*http.Response, string) {
	c := memnet.Client()
	c.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	r, err := c.Get(p.urls[at] + path)
	require.NoError(t, err)
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	require.NoError(t, err)
	return r, string(body)
}

func TestReadsSayHowFreshTheyMustBe(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		p := start(t)
		p.serve(t)
		r, body := p.get(t, 0, "/kv/k")
		require.Equal(t, "200 v", fmt.Sprint(r.StatusCode, " ", body))
		seen := r.Header.Get("Position")
		require.Equal(t, "2@1.n1", seen)

		r, body = p.get(t, 1, "/kv/k?read=session&seen="+seen)
		require.Equal(t, "200 v", fmt.Sprint(r.StatusCode, " ", body))
		require.Equal(t, seen, r.Header.Get("Position"))
		r, body = p.get(t, 1, "/kv?read=stale&prefix=k&limit=1")
		require.Equal(t, 200, r.StatusCode)
		require.Contains(t, body, `"key":"k"`)
		require.Regexp(t, `^entries=0; seconds=\d+\.\d{3}$`, r.Header.Get("Lag"))

		r, body = p.get(t, 1, "/kv/k?read=leader")
		require.Equal(t, 307, r.StatusCode)
		require.Equal(t, p.urls[0]+"/kv/k?read=leader", r.Header.Get("Location"))
		require.Contains(t, body, "not-leader")
		r, body = p.get(t, 0, "/kv/k?read=session&seen=2@0")
		require.Equal(t, 409, r.StatusCode, "that entry 2 was never part of this log")
		require.Contains(t, body, "history-changed")
	})
}

func TestABadQuerySaysWhatIsWrong(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		p := start(t)
		p.serve(t)
		for query, says := range map[string]string{
			"read=fresh":                       "it must be one of [leader session stale]",
			"read=stale&read=leader":           "duplicate parameter",
			"seen=2@1.n1":                      "seen needs read=session",
			"read=stale&seen=2@1.n1":           "seen needs read=session",
			"read=session&seen=2":              "is not a position",
			"read=session&seen=1&seen=2":       "duplicate parameter",
			"read=%zz":                         "escape",
			"read=stale;limit=1":               "escape",
			"read=session&limit=x":             "limit",
			"read=" + strings.Repeat("x", 999): "read level",
		} {
			r, body := p.get(t, 1, "/kv?"+query)
			require.Equal(t, 400, r.StatusCode, "%s: %s", query, body)
			require.Contains(t, body, says, query)
			require.Less(t, len(body), 500, query)
		}
	})
}

// A client that says "Expect: 100-continue" is redirected before it has sent its body.
func TestAClientIsSentElsewhereBeforeItsBody(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		p := start(t)
		p.serve(t)
		for i, status := range []int{100, 307} {
			c, err := memnet.Dial(t.Context(), "tcp", strings.TrimPrefix(p.urls[i], "http://"))
			require.NoError(t, err)
			defer c.Close()
			fmt.Fprintf(c, "PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\nExpect: 100-continue\r\n\r\n")
			r, err := http.ReadResponse(bufio.NewReader(c), nil)
			require.NoError(t, err)
			require.Equal(t, status, r.StatusCode)
		}
	})
}

// problem returns the problem that a client would get for err.
func problem(t *testing.T, err error) *server.Problem {
	p, ok := errors.AsType[*server.Problem](err)
	require.True(t, ok, "%v", err)
	return p
}

func TestWithoutAnAddressThereIsNowhereToGo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t)
		_, err := p.stores[1].Do(t.Context(), kv.Put("k", nil))
		require.ErrorContains(t, err, "try n1 (its address is not known")
		found := problem(t, err)
		require.Equal(t, api.CodeNoLeader, found.Code)
		require.Equal(t, "0", found.Header.Get("Retry-After"))
		require.Equal(t, 503, found.Status)
	})
}

func TestANodeThatIsBehindWaitsAndThenAsksTheClientToComeAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, began := start(t), time.Now()
		p.stores[1].Wrap(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			_, err := p.stores[1].Get(r.Context(), "k")
			require.Equal(t, api.CodeNotYet, problem(t, err).Code)
		})).ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/kv/k?read=session&seen=9@1.n1", nil))
		require.InDelta(t, 2, time.Since(began).Seconds(), 0.1)
	})
}

// A numbered request and its duplicates are executed once, whichever node leads and whatever happened
// to the first answer.
func TestACopyIsAnsweredAndNotCarriedOutAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t)
		s, err := p.stores[0].OpenSession(t.Context())
		require.NoError(t, err)
		id := session.Identity{Session: s, Number: 1}

		p.cut.Store(true)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err = p.stores[0].DoOnce(ctx, id, kv.Put("once", nil))
		require.ErrorIs(t, err, session.ErrInProgress, "it may be asked again")
		_, err = p.stores[0].Do(ctx, kv.Put("k", nil))
		require.ErrorIs(t, err, context.DeadlineExceeded)

		p.cut.Store(false)
		first, err := p.stores[0].DoOnce(t.Context(), id, kv.Put("once", nil))
		require.NoError(t, err)
		require.NoError(t, host.Do(t.Context(), p.stores[1].Loop, &p.nodes[1].Node, p.nodes[1].Replication.Promote))
		again, err := p.stores[1].DoOnce(t.Context(), id, kv.Put("once", nil))
		require.NoError(t, err)
		require.Equal(t, first, again)
		it, err := p.stores[1].Get(t.Context(), "once")
		require.NoError(t, err)
		require.Equal(t, first.Version, it.Version)
	})
}

// The write may be in the log, and only the next leader knows. A client that numbers its requests
// retries.
func TestAWriteThatLosesItsLeaderMayBeAskedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t)
		s, err := p.stores[0].OpenSession(t.Context())
		require.NoError(t, err)
		id := session.Identity{Session: s, Number: 1}
		p.cut.Store(true)
		numbered, plain := make(chan error, 1), make(chan error, 1)
		go func() {
			_, err := p.stores[0].DoOnce(t.Context(), id, kv.Put("once", nil))
			numbered <- err
		}()
		go func() {
			_, err := p.stores[0].Do(t.Context(), kv.Put("k", nil))
			plain <- err
		}()
		synctest.Wait() // both are in the log, but on only one disk
		require.NoError(t, host.Do(t.Context(), p.stores[1].Loop, &p.nodes[1].Node, p.nodes[1].Replication.Promote))
		p.cut.Store(false)

		require.ErrorIs(t, <-numbered, session.ErrInProgress)
		err = <-plain
		require.ErrorIs(t, err, kv.ErrUnknown)
		require.NotErrorIs(t, err, session.ErrInProgress, "asked again, it might happen twice")
		_, err = p.stores[1].DoOnce(t.Context(), id, kv.Put("once", nil))
		require.NoError(t, err)
	})
}

// A client may leave while its answer is being written.
func TestAClientThatLeavesIsNoRace(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		p := start(t)
		for range 2000 {
			ctx, leave := context.WithCancel(t.Context())
			go leave()
			p.stores[0].Get(ctx, "k")
		}
	})
}

// A refusal by the session table keeps its own error. It must not become ErrInProgress, because a retry
// would not reveal more.
func TestWhatASessionRefusesKeepsItsReason(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader := start(t).stores[0]
		s, err := leader.OpenSession(t.Context())
		require.NoError(t, err)
		_, err = leader.DoOnce(t.Context(), session.Identity{Session: s, Number: 2}, kv.Put("k", []byte("first")))
		require.NoError(t, err)

		for id, want := range map[session.Identity]error{
			{Session: s, Number: 1}:       session.ErrSuperseded,
			{Session: s, Number: 2}:       session.ErrReused,
			{Session: s + "0", Number: 1}: session.ErrForgotten,
		} {
			_, err := leader.DoOnce(t.Context(), id, kv.Put("k", []byte("second")))
			require.ErrorIs(t, err, want)
			require.NotErrorIs(t, err, session.ErrInProgress)
		}
		it, err := leader.Get(t.Context(), "k")
		require.NoError(t, err)
		require.Equal(t, "first", string(it.Value))
	})
}

// A node answers a bad request itself, whether or not it leads.
func TestABadRequestIsNotSentElsewhere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, s := range start(t).stores {
			_, err := s.Get(t.Context(), "")
			require.ErrorIs(t, err, kv.ErrInvalid)
			_, err = s.Scan(t.Context(), kv.Range{Limit: -1})
			require.ErrorIs(t, err, kv.ErrInvalid)
			_, err = s.Do(t.Context(), kv.Put("", nil))
			require.ErrorIs(t, err, kv.ErrInvalid)
		}
	})
}

func TestNobodyIsSentToALeaderThatHasLongBeenSilent(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		for silent, want := range map[bool]server.Code{false: api.CodeNotLeader, true: api.CodeNoLeader} {
			s := api.Store{Leaderless: func() bool { return silent }, ClientURL: func(id node.ID) string {
				return map[node.ID]string{1: "http://n1"}[id]
			}}
			require.Equal(t, want, problem(t, s.Problem(replication.NotLeader(1))).Code)
			require.Equal(t, api.CodeNoLeader, problem(t, s.Problem(replication.NotLeader(0))).Code)
		}
		s := api.Store{Leaderless: func() bool { return true }, ClientURL: func(node.ID) string { return "" }}
		require.Contains(t, problem(t, s.Problem(replication.NotLeader(1))).Detail, "no heartbeat from n1 for over 2s")
	})
}

func TestEachClientGetsASessionOfItsOwn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader := start(t).stores[0]
		alice, err := leader.OpenSession(t.Context())
		require.NoError(t, err)
		bob, err := leader.OpenSession(t.Context())
		require.NoError(t, err)
		require.NotEqual(t, alice, bob)
	})
}
