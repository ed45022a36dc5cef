package partition_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	"zeyrho/steps/07-failover/reads"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/08-transactions/wire"
)

// meddled wraps a group, and calls happen just before each transaction's first read.
type meddled struct {
	*memory
	happen func()
}

func (o meddled) ReadSnapshot() txn.ReadSnapshot {
	o.happen()
	return o.memory.ReadSnapshot()
}

// overtakenClient returns a client whose reads race with a transfer from alice to zoe. The transfer commits
// between the client's reads in the first group and in the second, the given number of times.
func overtakenClient(t *testing.T, times int) *partition.Client {
	s := open(t, "", "m")
	give(t, s, "alice", "zoe")
	return s.through(t, func(g *memory) partition.Remote {
		return meddled{g, func() {
			if g == s.each[1] && times > 0 {
				times--
				_, err := txn.Run(t.Context(), s, txn.Serializable, move(t.Context(), "alice", "zoe", 10))
				require.NoError(t, err)
			}
		}}
	})
}

// interrupted wraps a group, and calls happen just before each scan outside a transaction.
type interrupted struct {
	*memory
	happen func()
}

func (g interrupted) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	g.happen()
	return g.memory.Scan(ctx, r)
}

// scanner returns a client that calls happen(n) just before its n-th scan of the second group.
func scanner(t *testing.T, s *all, happen func(n int)) *partition.Client {
	n := 0
	return s.through(t, func(g *memory) partition.Remote {
		return interrupted{g, func() {
			if g == s.each[1] {
				n++
				happen(n)
			}
		}}
	})
}

// The first transfer commits during the scan's first, unlocked read. Each later transfer aborts the scan's
// read locks (holds), so that it has to retry.
func TestAScanAcrossASplitPointShowsOneState(t *testing.T) {
	for transfers := range 4 {
		s := open(t, "", "m")
		give(t, s, "alice", "zoe")
		p, err := scanner(t, s, func(n int) {
			if n <= transfers {
				_, err := txn.Run(t.Context(), s, txn.Serializable, move(t.Context(), "alice", "zoe", 10))
				require.NoError(t, err)
			}
		}).Scan(t.Context(), kv.Range{})
		require.NoError(t, err)
		require.Equal(t, []int{100 - 10*transfers, 100 + 10*transfers}, []int{number(p.Items[0]), number(p.Items[1])})
		require.Empty(t, s.each[1].m.Open)
	}
}

func TestAScanWhoseHoldsAreAlwaysAbortedSaysSo(t *testing.T) {
	s := open(t, "", "m")
	give(t, s, "alice", "zoe")
	_, err := scanner(t, s, func(int) { give(t, s, "zoe") }).Scan(t.Context(), kv.Range{})
	require.ErrorIs(t, err, kv.ErrOverloaded)
	require.ErrorContains(t, err, "ask for fewer keys")
}

// The page is expected to end at nina, so zoe is not locked. Then nina is deleted, and the page reaches zoe.
func TestAPageThatOutgrowsItsHoldIsReadAgain(t *testing.T) {
	s := open(t, "", "m")
	give(t, s, "alice", "nina", "zoe")
	var held []string
	c := s.through(t, func(g *memory) partition.Remote {
		return overheard{g, func(p twophase.Request) {
			if p.Do != twophase.Hold {
				return
			}
			held = append(held, p.Txn.Ranges[0].To)
			_, err := g.ReadSnapshot().Commit(t.Context(), mvcc.Txn{Delete: []string{"nina"}})
			require.NoError(t, err)
		}}
	})

	p, err := c.Scan(t.Context(), kv.Range{Limit: 2})
	require.NoError(t, err)
	require.Equal(t, "zoe", p.Items[1].Key)
	require.Equal(t, []string{"nina", ""}, held)
}

// overheard wraps a group, and passes each two-phase commit request to hear before the group gets it.
type overheard struct {
	*memory
	hear func(twophase.Request)
}

func (g overheard) Post(ctx context.Context, path string, what any) (kv.Version, error) {
	g.hear(what.(twophase.Request))
	return g.memory.Post(ctx, path, what)
}

func TestAReaderNeverPrepares(t *testing.T) {
	s := open(t, "", "m")
	give(t, s, "alice", "zoe")
	var sent []twophase.Action
	c := s.through(t, func(g *memory) partition.Remote {
		return overheard{g, func(p twophase.Request) { sent = append(sent, p.Do) }}
	})

	_, err := c.Scan(t.Context(), kv.Range{})
	require.NoError(t, err)
	values(t, c, "alice", "zoe")
	require.Equal(t, []twophase.Action{twophase.Hold, twophase.Release, twophase.Hold, twophase.Release}, sent)
}

func TestOnlyARefusalThatRestsOnOneStateIsPassedOn(t *testing.T) {
	for _, level := range []txn.Level{txn.Serializable, txn.Snapshot} {
		c, refusal := overtakenClient(t, 1), errors.New("refused")
		_, err := txn.Run(t.Context(), c, level, func(tx kv.Store) error {
			alice, err := tx.Get(t.Context(), "alice")
			zoe, err2 := tx.Get(t.Context(), "zoe")
			require.NoError(t, errors.Join(err, err2, set(t.Context(), tx, "bob", 1)))
			return fmt.Errorf("%w at %d and %d", refusal, number(alice), number(zoe))
		})
		require.ErrorIs(t, err, refusal)
		require.EqualError(t, err, "refused at 90 and 110")
		require.Equal(t, []int{0}, values(t, c, "bob"))
	}
}

// A scan across groups must behave like a scan of one map: its bounds may contain any bytes, and its pages
// have the same size.
func TestAScanAcrossASplitPointIsLikeAnyOther(t *testing.T) {
	s, one := open(t, "", "é"), kv.NewMap()
	put := func(key string, size int) {
		c := kv.Put(key, make([]byte, size))
		_, err := txn.Run(t.Context(), s, txn.Serializable, func(tx kv.Store) error {
			_, err := tx.Do(t.Context(), c)
			return err
		})
		require.NoError(t, err)
		one.Apply(kv.Entry{Version: one.Applied() + 1, Command: c})
	}
	compare := func(r kv.Range) {
		keys := func(p kv.Page) (all []string) {
			for _, it := range p.Items {
				all = append(all, it.Key)
			}
			return append(all, fmt.Sprint(p.More))
		}
		got, err := s.Scan(t.Context(), r)
		require.NoError(t, err)
		require.Equal(t, keys(one.Scan(r)), keys(got), "%q", []string{r.Prefix, r.After})
	}

	for _, key := range []string{"a", "a\x7f", "aé", "a" + strings.Repeat("\U0010FFFF", 3), "b", "À", "é", "ü", "Ā"} {
		put(key, 1)
	}
	for _, r := range []kv.Range{{After: "a\xff"}, {After: "a\x80"}, {After: "a\xc3"}, {Prefix: "\xc3"}, {Prefix: "\xc3", After: "À"}} {
		compare(r)
	}

	for i := range 2 * kv.MaxScan {
		put(fmt.Sprint([]string{"c", "ö"}[i%2], i), 1)
	}
	compare(kv.Range{After: "b"})
	for i := range 6 {
		put(fmt.Sprint([]string{"d", "ê"}[i%2], i), kv.MaxValue/10*7)
	}
	put("ê7", kv.MaxValue/10*7)
	compare(kv.Range{After: "d"})
}

// The reader that took the hold has died, and the only other group does not answer.
func TestAWriterAbortsAHoldWithoutAskingAnybody(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serveBut(t, "g0", "", "m")
		require.Equal(t, 200, s.part(1, `{"id": "S", "do": "hold", "txn": {"ranges": [{"count": 0}]}}`))
		began := time.Now()
		s.expect(1, "PUT /kv/zoe", "1", 204)
		require.GreaterOrEqual(t, time.Since(began), 500*time.Millisecond)

		body := s.expect(1, "POST /part", `{"id": "S", "do": "release"}`, 412)
		require.Contains(t, body, "its keys may have changed")
		require.Equal(t, 400, s.part(1, `{"id": "W", "do": "hold", "txn": {"delete": ["zoe"]}}`))
	})
}

// Each transaction prepares before the previous one ends, so without the server's queue some key in the range
// would always be locked.
func TestWritersDoNotStarveAScan(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		const prepare = `{"id": "W%d", "do": "prepare", "primary": "g0", "txn": {"put": {"z%[1]d": ""}}}`
		require.Equal(t, 200, s.part(1, fmt.Sprintf(prepare, 0)))
		scanned := make(chan int, 1)
		go func() {
			status, _, _ := s.ask(1, "GET /kv?prefix=z", "")
			scanned <- status
		}()
		synctest.Wait()

		for n := 1; len(scanned) == 0; n++ {
			require.Less(t, n, 5000, "the scan is still waiting")
			require.Equal(t, 200, s.part(1, fmt.Sprintf(prepare, n)))
			s.part(1, fmt.Sprintf(`{"id": "W%d", "do": "abort"}`, n-1))
		}
		require.Equal(t, 200, <-scanned)
	})
}

// lagging is a transport that simulates a follower that has fallen behind. It answers a scan with an old page,
// unless the read level is linearizable.
type lagging struct {
	http.RoundTripper
	oldPage string
}

func (l lagging) RoundTrip(r *http.Request) (*http.Response, error) {
	query := r.URL.Query()
	if level := query.Get("read"); level != "" && level != string(reads.Linearizable) {
		return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(l.oldPage))}, nil
	}
	query.Del("read") // the only real node is the leader
	r.URL.RawQuery = query.Encode()
	return l.RoundTripper.RoundTrip(r)
}

func (l lagging) CloseIdleConnections() {
	(&http.Client{Transport: l.RoundTripper}).CloseIdleConnections()
}

func TestAScanAcrossASplitPointShowsOneStateAtEveryLevel(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		for _, level := range []replication.Level{replication.Stale, replication.Session} {
			s := serve(t, "", "m")
			give(t, s, "alice", "zoe")
			var oldPages []string
			for group := range s.groups {
				_, page, _ := s.ask(group, "GET /kv", "")
				oldPages = append(oldPages, page)
			}
			_, err := txn.Run(t.Context(), s, txn.Serializable, move(t.Context(), "alice", "zoe", 10))
			require.NoError(t, err)
			_, oldPages[1], _ = s.ask(1, "GET /kv", "") // only the follower in the first group is behind

			c, err := partition.NewClient(s.groups, func(g partition.Group) (partition.Remote, error) {
				page := oldPages[slices.Index(s.groups, g)]
				wrap := func(t http.RoundTripper) http.RoundTripper { return wire.Wrap(lagging{t, page}) }
				talk, err := route.Dial(g.At, level, client.Config{Dial: memnet.Dial, Wrap: wrap})
				t.Cleanup(talk.Close)
				return wire.Client{Client: talk}, err
			})
			require.NoError(t, err)
			p, err := c.Scan(t.Context(), kv.Range{})
			require.NoError(t, err)
			require.Equal(t, []int{90, 110}, []int{number(p.Items[0]), number(p.Items[1])}, level)
		}
	})
}
