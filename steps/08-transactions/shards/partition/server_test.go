package partition_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/api"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	failover "zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/08-transactions/wire"
	"zeyrho/steps/support/program"
)

// served is a set of groups with one node each, whose HTTP servers run on the in-memory network of package memnet.
type served struct {
	*partition.Client
	t       *testing.T
	groups  partition.Groups
	cluster string     // the name that start gives to the cluster
	latest  *api.Store // the node that was started last
	slow    bool       // whether answers arrive at 128 KiB/s
	copy    bool       // whether start marks the node as restored from a backup
}

// serve starts groups, named g0, g1 and so on, that begin at the given split points.
func serve(t *testing.T, splitPoints ...string) *served { return serveBut(t, "", splitPoints...) }

// serveBut is like serve, but the group named silent answers only the GET requests of the other groups. So
// they can fetch its shard map, but cannot settle a transaction with it.
func serveBut(t *testing.T, silent string, splitPoints ...string) *served {
	return serveOn(&served{t: t}, silent, splitPoints...)
}

// serveOn is like serveBut, with the settings in s.
func serveOn(s *served, silent string, splitPoints ...string) *served {
	t := s.t
	var listeners []net.Listener
	for i, from := range splitPoints {
		l := memnet.Listen(t, memnet.Address())
		listeners = append(listeners, l)
		s.groups = append(s.groups, partition.Group{Name: fmt.Sprint("g", i), From: from, At: "http://" + l.Addr().String()})
	}
	s.Client = s.dial(client.Config{}, "")
	for i, g := range s.groups {
		loop := node.NewLoop()
		n, err := shards.Open(failover.Config{Self: 1, New: &machine.Settings{}}, loop, script.NewMemory())
		require.NoError(t, err)
		node8 := &api.Store{Loop: loop, ClientURL: func(node.ID) string { return "" }}
		s.latest = node8
		o := partition.Serve(wire.Serve(program.Opened{Store: node8, Wrap: node8.Wrap}), s.dial(client.Config{Timeout: 2 * time.Second}, silent), g.Name)
		ctx, stop := context.WithCancel(context.Background())
		ended := make(chan error)
		go func() { ended <- loop.Run(ctx, &n.Node, func(node.Message) {}) }()
		go func() {
			ended <- server.New(o.Store, server.Config{InFlight: 256, Log: slog.New(slog.DiscardHandler), Wrap: o.Wrap, Changes: o.Changes}).Run(ctx, listeners[i])
		}()
		t.Cleanup(func() {
			stop()
			require.NoError(t, errors.Join(<-ended, <-ended))
		})
	}
	return s
}

// dial returns a client of all groups. If a group is added later, the client calls the dial callback from
// whichever goroutine learns of it, so the callback must not modify shared variables.
func (s *served) dial(config client.Config, silent string) *partition.Client {
	all, err := partition.NewClient(slices.Clone(s.groups), func(g partition.Group) (partition.Remote, error) {
		c := config
		c.Dial = memnet.Dial
		c.Wrap = func(t http.RoundTripper) http.RoundTripper {
			link := muffled{t, g.Name == silent}
			if s.slow {
				return wire.Wrap(slowLink{link})
			}
			return wire.Wrap(link)
		}
		talk, err := route.Dial(g.At, replication.Leader, c)
		s.t.Cleanup(talk.Close)
		return wire.Client{Client: talk}, err
	})
	require.NoError(s.t, err)
	return all
}

// dialGroup returns a plain client of one group. The client has no shard map.
func (s *served) dialGroup(group int) partition.Remote {
	c := client.Config{Timeout: 2 * time.Second, Dial: memnet.Dial, Wrap: wire.Wrap}
	talk, err := route.Dial(s.groups[group].At, replication.Leader, c)
	require.NoError(s.t, err)
	s.t.Cleanup(talk.Close)
	return wire.Client{Client: talk}
}

// muffled is a transport that, if silent is set, never answers any request other than a GET.
type muffled struct {
	http.RoundTripper
	silent bool
}

func (m muffled) RoundTrip(r *http.Request) (*http.Response, error) {
	if m.silent && r.Method != http.MethodGet {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	return m.RoundTripper.RoundTrip(r)
}

func (m muffled) CloseIdleConnections() {
	(&http.Client{Transport: m.RoundTripper}).CloseIdleConnections()
}

// ask sends a request, METHOD PATH, to a group and returns the status, the body and the header. It
// does not follow redirects.
func (s *served) ask(group int, what, body string) (int, string, http.Header) {
	s.t.Helper()
	method, path, _ := strings.Cut(what, " ")
	r, err := http.NewRequestWithContext(s.t.Context(), method, s.groups[group].At+path, strings.NewReader(body))
	require.NoError(s.t, err)
	resp, err := memnet.Client().Transport.RoundTrip(r)
	require.NoError(s.t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	require.NoError(s.t, err)
	return resp.StatusCode, string(text), resp.Header
}

// expect is like ask, but fails the test unless the status is want. It returns the body.
func (s *served) expect(group int, what, body string, want int) string {
	s.t.Helper()
	status, answer, _ := s.ask(group, what, body)
	require.Equal(s.t, want, status, "%s %s: %s", what, body, answer)
	return answer
}

func (s *served) part(group int, part string) int {
	s.t.Helper()
	status, _, _ := s.ask(group, "POST /part", part)
	return status
}

func TestAPartMayBeSavedAsEditorsSaveIt(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		require.Equal(t, 200, s.part(0, "\ufeff"+`{"id": "T", "do": "commit", "txn": {"put": {"alice": "90"}}}`+"\r\n\r\n"))
		it, err := s.Get(t.Context(), "alice")
		require.NoError(t, err)
		require.Equal(t, "90", string(it.Value))

		body := s.expect(0, "POST /part", "{\x00}\x00", 400)
		require.Contains(t, body, "save it as UTF-8")
	})
}

// A coordinator dies after the commit point. A client that has seen the transaction's writes in one group must
// not then see the old state, or a mixture, in another.
func TestACommitIsSeenEverywhere(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		for _, level := range []txn.Level{txn.Serializable, txn.Snapshot} {
			s := serve(t, "", "m")
			give(t, s, "alice", "zoe")
			require.Equal(t, 200, s.part(1, `{"id": "T", "do": "prepare", "primary": "g0", "txn": {"put": {"zoe": "110"}}}`))
			second := s.dialGroup(1)
			early := txn.Begin(second, level) // a read snapshot in which zoe is locked
			_, err := early.Get(t.Context(), "other")
			require.NoError(t, err)
			require.Equal(t, 200, s.part(0, `{"id": "T", "do": "commit", "txn": {"put": {"alice": "90"}}}`))
			it, err := s.Get(t.Context(), "alice")
			require.NoError(t, err)
			require.Equal(t, "90", string(it.Value))
			_, err = s.Do(t.Context(), kv.Put("zoe-saw", it.Value))
			require.NoError(t, err)

			_, err = early.Get(t.Context(), "zoe")
			require.ErrorIs(t, err, txn.ErrGone, "at that read timestamp nobody knew")
			_, err = txn.Run(t.Context(), second, level, func(tx kv.Store) error {
				saw, err := tx.Get(t.Context(), "zoe-saw")
				zoe, err2 := tx.Get(t.Context(), "zoe")
				if err := errors.Join(err, err2); err != nil {
					return err
				}
				require.Equal(t, "90 110", string(saw.Value)+" "+string(zoe.Value))
				return nil
			})
			require.NoError(t, err)
		}
	})
}

func TestALockOfTheDeadIsWaitedForAndNotForLong(t *testing.T) {
	for name, ask := range map[string]func(*served) error{
		"get":  func(s *served) error { _, err := s.Get(s.t.Context(), "zoe"); return err },
		"scan": func(s *served) error { _, err := s.Scan(s.t.Context(), kv.Range{Prefix: "z"}); return err },
		"put":  func(s *served) error { _, err := s.Do(s.t.Context(), kv.Put("zoe", nil)); return err },
		"txn": func(s *served) error {
			_, err := txn.Run(s.t.Context(), s, txn.Serializable, move(s.t.Context(), "zoe", "alice", 1))
			return err
		},
		"read snapshot": func(s *served) error {
			status, body, _ := s.ask(1, "GET /kv/zoe?at=now", "")
			return map[bool]error{false: errors.New(body)}[status == 200]
		},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := serve(t, "", "m")
				give(t, s, "alice", "zoe")
				s.part(1, `{"id": "T", "do": "prepare", "primary": "g0", "txn": {"put": {"zoe": "110"}}}`)
				began := time.Now()
				require.NoError(t, ask(s))
				require.Greater(t, time.Since(began), 500*time.Millisecond)
				require.Less(t, time.Since(began), 600*time.Millisecond)
				status, body, _ := s.ask(0, "POST /part", `{"id": "T", "do": "commit", "txn": {"if": {"bob": 0}, "put": {"alice": "90"}}}`)
				require.Equal(t, 412, status, "it has been aborted")
				require.Contains(t, body, "too late: ")
			})
		})
	}
}

func TestWhoAsksTheWrongGroupIsSentToTheRightOne(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		for _, c := range []struct {
			group      int
			what, body string
			status     int
		}{
			{0, "PUT /kv/zoe", "1", 307},
			{0, "GET /kv/zoe", "", 307},
			{0, "DELETE /kv/zoe", "", 307},
			{0, "GET /kv?prefix=z", "", 421},
			{0, "GET /kv?after=n", "", 421},
			{0, "GET /kv/zoe?at=now", "", 421},
			{0, "GET /kv/zoe?at=1", "", 400}, // no redirect: timestamp 1 would mean something else in the other group
			{0, "GET /kv", "", 200},
			{1, "GET /kv", "", 200},
			{1, "GET /kv?after=n", "", 200},
			{1, "GET /kv?prefix=a", "", 421},
			{0, "POST /txn", `{"put": {"zoe": "1"}}`, 421},
			{0, "POST /txn", `{"put": {"zoe": "1"}, "if": {"alice": 0}}`, 400},
			{0, "POST /part", `{"id": "T", "do": "commit", "txn": {"delete": ["zoe"]}}`, 421},
			{0, "POST /part", `{"id": "T", "do": "prepare", "primary": "g0", "txn": {"put": {"alice": "1"}}}`, 400},
			{0, "POST /part", `{"id": "T", "do": "prepare", "primary": "x", "txn": {"put": {"alice": "1"}}}`, 400},
			{0, "POST /part", `{"id": "T", "do": "prepare", "primary": "g1", "txn": {"put": {"alice": "1"}}}`, 400},
		} {
			status, body, header := s.ask(c.group, c.what, c.body)
			require.Equal(t, c.status, status, "%+v: %s", c, body)
			if status == 307 {
				_, path, _ := strings.Cut(c.what, " ")
				require.Equal(t, s.groups[1-c.group].At+path, header.Get("Location"))
			}
		}
	})
}

// The primary of a prepared transaction does not answer, so requests for its key pile up. They must not use up
// the server's concurrency limit, which requests for other keys need.
func TestASilentPrimaryDoesNotUseUpThePlaces(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serveBut(t, "g0", "", "m")
		require.Equal(t, 200, s.part(1, `{"id": "T", "do": "prepare", "primary": "g0", "txn": {"put": {"zoe": "110"}}}`))
		var all sync.WaitGroup
		refused := make(chan string, 200)
		for range cap(refused) {
			all.Go(func() {
				_, body, _ := s.ask(1, "GET /kv/zoe", "")
				refused <- body
			})
		}
		require.Contains(t, <-refused, "too many requests are already waiting")
		s.expect(1, "GET /kv/other", "", 404)
		all.Wait()
		close(refused)
		told := 0
		for body := range refused {
			if strings.Contains(body, "knows its outcome") {
				told++
			}
		}
		require.Positive(t, told, "those that did wait hear why")
	})
}

// In a busy store, a key that many clients read is often locked for a few milliseconds.
func TestManyMayWaitForAKey(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		give(t, s, "alice", "zoe")
		require.Equal(t, 200, s.part(1, `{"id": "T", "do": "prepare", "primary": "g0", "txn": {"put": {"zoe": "110"}}}`))
		var all sync.WaitGroup
		for range 100 {
			all.Go(func() {
				if status, body, _ := s.ask(1, "GET /kv/zoe", ""); status != 200 {
					t.Error(body)
				}
			})
		}
		all.Wait()
	})
}

// When too many transactions are prepared, an old one must end for each new one. So the locks of dead clients
// do not stay forever, even if nobody needs their keys.
func TestPreparedTransactionsAreBounded(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		prepare := func(id, key string) int {
			return s.part(1, fmt.Sprintf(`{"id": %q, "do": "prepare", "primary": "g0", "txn": {"put": {%q: ""}}}`, id, key))
		}
		for i := range twophase.Most {
			require.Equal(t, 200, prepare(fmt.Sprint("T", i), fmt.Sprint("z", i)))
		}
		require.Equal(t, 200, prepare("T0", "z0"), "it has been made already")
		const more = 3
		for i := twophase.Most; i < twophase.Most+more; i++ {
			require.Equal(t, 200, prepare(fmt.Sprint("T", i), fmt.Sprint("z", i)))
		}
		ended := 0
		for i := range twophase.Most + more { // any of them may have been aborted to make room
			if s.part(0, fmt.Sprintf(`{"id": "T%d", "do": "commit", "txn": {}}`, i)) == 412 {
				ended++
			}
		}
		require.Equal(t, more, ended)
	})
}

// A client does not follow a redirect to a server that is not in the shard map. This test uses real sockets,
// because Book.Dial does.
func TestAClientAsksNobodyButTheGroups(t *testing.T) {
	stranger := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a stranger was asked") }))
	defer stranger.Close()
	liar := httptest.NewServer(http.RedirectHandler(stranger.URL+"/kv/k", http.StatusTemporaryRedirect))
	defer liar.Close()

	groups := partition.Groups{{Name: "g0", At: liar.URL}}
	c, err := route.Dial(liar.URL, replication.Leader, client.Config{Dial: partition.NewBook(groups).Dial, Attempts: 4})
	require.NoError(t, err)
	defer c.Close()
	_, err = c.Get(t.Context(), "k")
	require.Error(t, err)
}

// The primary does not answer, and more scans wait for the locked key than the server's limit on concurrent
// scans allows. Requests for other keys must still succeed.
func TestOnlyRequestsThatNeedALockedKeyWait(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serveBut(t, "g0", "", "m")
		give(t, s, "nina", "olga")
		s.ask(1, "PUT /kv/photo", strings.Repeat("x", 100_000))
		require.Equal(t, 200, s.part(1, `{"id": "T", "do": "prepare", "primary": "g0", "txn": {"put": {"zoe": "1"}}}`))

		var all sync.WaitGroup
		for range 20 {
			all.Go(func() {
				for { // retry: a scan may be refused as overload before it starts to wait
					if _, body, _ := s.ask(1, "GET /kv?prefix=z", ""); strings.Contains(body, "holds a key") {
						return
					}
				}
			})
		}
		s.ask(1, "GET /kv/zoe", "") // by the time this returns, all the scans have had to wait
		for _, what := range []string{"GET /kv?after=m&limit=1", "GET /kv?after=m&limit=1&at=now", "GET /kv/photo"} {
			status, body, _ := s.ask(1, what, "")
			require.Equal(t, 200, status, "%s: %.200s", what, body)
		}
		all.Wait()
	})
}

// The primary does not answer, and each attempt of the client times out long before the server would reply.
// The error must still name the transaction that holds the lock.
func TestARequestThatALockBlocksNamesTheTransaction(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serveBut(t, "g0", "", "m")
		give(t, s, "alice", "nina")
		require.Equal(t, 200, s.part(1, `{"id": "T3", "do": "prepare", "primary": "g0", "txn": {"put": {"zoe": "1"}}}`))
		const why = `the prepared transaction "T3" holds a key, and only group "g0" knows its outcome`

		for _, c := range []client.Config{{Timeout: 2 * time.Second, TryTimeout: time.Second}, {Timeout: 5 * time.Second}} {
			all := s.dial(c, "")
			_, get := all.Get(t.Context(), "zoe")
			_, scan := all.Scan(t.Context(), kv.Range{Prefix: "z"})
			_, put := all.Do(t.Context(), kv.Put("zoe", nil))
			_, commit := txn.Run(t.Context(), all, txn.Serializable, func(tx kv.Store) error {
				return errors.Join(set(t.Context(), tx, "alice", 1), set(t.Context(), tx, "zoe", 1))
			})
			for _, err := range []error{get, scan, put, commit} {
				require.Error(t, err)
				require.Equal(t, 1, strings.Count(err.Error(), why), err.Error())
			}
		}
	})
}

func TestARefusalForSizeNamesTheLimitOnKeys(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		for _, keys := range []int{mvcc.MaxKeys + 1, 30 * mvcc.MaxKeys} { // the second exceeds even the JSON parser's limit
			huge := `{"delete": [` + strings.Repeat(`"a", `, keys-1) + `"a"]}`
			for what, body := range map[string]string{"POST /txn": huge, "POST /part": `{"id": "T", "do": "commit", "txn": ` + huge + `}`} {
				status, said, _ := s.ask(0, what, body)
				require.Equal(t, http.StatusRequestEntityTooLarge, status, said)
				require.Contains(t, said, fmt.Sprintf("the limit is %d keys", mvcc.MaxKeys))
			}
		}
	})
}

// Each reader prepares before the previous one ends, so without the server's queue the key would always be locked.
func TestReadersDoNotStarveAWrite(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		const prepare = `{"id": "R%d", "do": "prepare", "primary": "g0", "txn": {"if": {"zoe": 0}}}`
		require.Equal(t, 200, s.part(1, fmt.Sprintf(prepare, 0)))
		written := make(chan int, 1)
		go func() {
			status, _, _ := s.ask(1, "PUT /kv/zoe", "1")
			written <- status
		}()
		synctest.Wait()

		for n := 1; s.part(1, fmt.Sprintf(prepare, n)) == 200; n++ {
			require.Less(t, n, 5000, "the write is still waiting")
			s.part(1, fmt.Sprintf(`{"id": "R%d", "do": "abort"}`, n-1))
		}
		require.Equal(t, 204, <-written)
	})
}

func TestARequestByHandCannotEndATransactionAgainstItsPrimary(t *testing.T) {
	const commit = `{"id": "T", "do": "commit", "txn": {"put": {"alice": "90"}}}`
	for name, c := range map[string]struct {
		atPrimary, atParticipant string
		then                     []int
	}{
		"commit after abort":  {`{"id": "T", "do": "abort"}`, "commit", []int{100, 100}},
		"commit too early":    {`{"id": "other", "do": "abort"}`, "commit", []int{100, 100}},
		"abort after commit":  {commit, "abort", []int{90, 110}},
		"forget after commit": {commit, "forget", []int{90, 110}},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := serve(t, "", "m")
				give(t, s, "alice", "zoe")
				require.Equal(t, 200, s.part(1, `{"id": "T", "do": "prepare", "primary": "g0", "txn": {"put": {"zoe": "110"}}}`))
				require.Equal(t, 200, s.part(0, c.atPrimary))

				body := s.expect(1, "POST /part", fmt.Sprintf(`{"id": "T", "do": %q}`, c.atParticipant), 412)
				require.Contains(t, body, "at its primary")
				s.part(0, commit)
				require.Equal(t, c.then, values(t, s, "alice", "zoe"))
			})
		})
	}
}
