package partition_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	"zeyrho/steps/08-transactions/shards/partition"
)

func newBook(all partition.Groups) *partition.Book {
	book := partition.NewBook(all)
	book.UseDialer(memnet.Dial)
	return book
}

// reporter starts a fake node that answers GET /addresses with the formatted report, and any other request
// with an empty JSON object.
func reporter(t *testing.T, report string, args ...any) *httptest.Server {
	return memnet.Server(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/addresses" {
			fmt.Fprintf(w, report, args...)
		} else {
			fmt.Fprint(w, "{}")
		}
	}))
}

// reach asks the first group in all for its status, using a new address book to find its nodes.
func reach(t *testing.T, all partition.Groups, timeout time.Duration) error {
	book := newBook(all)
	c, err := route.Follow(all[0].At, book.Nodes(all[0]), replication.Leader, client.Config{Dial: book.Dial, Timeout: timeout})
	require.NoError(t, err)
	defer c.Close()
	_, err = c.Status(t.Context())
	return err
}

func TestOneGroupSaysWhereAnotherHasGone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		gone := reporter(t, "{}")
		successor := reporter(t, `{"group": "a", "leads": true}`)
		other := reporter(t, `{"group": "b", "at": {"a": ["nonsense/", %q]}}`, successor.Listener.Addr())
		gone.Close()
		require.NoError(t, reach(t, partition.Groups{{Name: "a", At: gone.URL}, {Name: "b", From: "m", At: other.URL}}, 10*time.Second))
	})
}

func TestARedirectAddsNothingToTheBook(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var asked atomic.Bool
		stranger := memnet.Server(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { asked.Store(true) }))
		liar := memnet.Server(t, http.RedirectHandler(stranger.URL+"/addresses", http.StatusTemporaryRedirect))

		require.Error(t, reach(t, partition.Groups{{Name: "a", At: liar.URL}}, 500*time.Millisecond))
		require.False(t, asked.Load())
	})
}

func TestAHostMayBeSpeltInSeveralWays(t *testing.T) {
	s := httptest.NewServer(http.NotFoundHandler())
	defer s.Close()
	all := partition.Groups{{Name: "a", At: strings.Replace(s.URL, "127.0.0.1", "LocalHost", 1)}}
	conn, err := partition.NewBook(all).Dial(t.Context(), "tcp", s.Listener.Addr().String())
	require.NoError(t, err)
	require.NoError(t, conn.Close())
}

// Group g1's node is replaced, and then no address in the shard map answers. After a restart, g0 must find the
// new node from its log. But a copy of g0's directory that runs at another address must not find the
// original's g1.
func TestNewAddressesSurviveARestartButNotACopy(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, disk := unstarted(t, "", "m"), script.NewMemory()
		successor := reporter(t, `{"group": "g1", "leads": true}`).Listener.Addr().String()
		old := reporter(t, `{"group": "g1", "at": {"g1": [%q]}}`, successor)
		s.groups[1].At = old.URL
		stop := s.start(0, disk)
		s.soon(0, "GET /layout", 200)
		s.awaitListed(successor)
		stop()
		old.Close()
		copied := disk.After(script.Kept)

		s.start(0, disk)
		require.Eventually(t, func() bool {
			_, _, header := s.ask(0, "GET /kv/zoe", "")
			return header.Get("Location") == "http://"+successor+"/kv/zoe"
		}, 20*time.Second, 10*time.Millisecond)

		trial := unstarted(t, "", "m")
		trial.start(0, copied)
		trial.awaitListed("{}") // the copy has read the logged addresses, and replaced them with its own
		require.NotContains(t, trial.soon(0, "GET /addresses", 200), successor)
	})
}

// awaitListed waits until the list of addresses that the last-started node has logged contains text.
func (s *served) awaitListed(text string) {
	s.t.Helper()
	require.Eventually(s.t, func() (listed bool) {
		err := s.latest.View(s.t.Context(), func(m *machine.Machine) {
			listed = strings.Contains(string(m.Get("\xff\xffaddresses").Value), text)
		})
		return err == nil && listed
	}, 20*time.Second, 10*time.Millisecond)
}

// The copy's shard map file omits g1, so the copy uses the address in its log, which is that of the original's g1.
func TestACopyWithAnotherClusterNameStaysApart(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, disk := unstarted(t, "", "m"), script.NewMemory()
		stop := s.start(0, disk)
		s.start(1, script.NewMemory())
		give(t, s, "alice", "zoe")
		stop()

		trial := unstarted(t, "")
		trial.cluster = "trial"
		trial.start(0, disk.After(script.Kept))
		require.Contains(t, trial.soon(0, "PUT /kv/zoe", 500), "belongs to another cluster")
		require.NotContains(t, s.soon(1, "GET /addresses", 200), strings.TrimPrefix(trial.groups[0].At, "http://"))

		book := newBook(s.groups)
		book.Identify("trial", "")
		c, err := route.Dial(s.groups[1].At, replication.Leader, client.Config{Dial: memnet.Dial, Wrap: book.Wrap, Attempts: 2})
		require.NoError(t, err)
		defer c.Close()
		_, err = c.Do(t.Context(), kv.Put("zoe", []byte("0")))
		require.ErrorContains(t, err, `not to "trial"`)
		require.NotErrorIs(t, err, kv.ErrUnknown)
		require.Equal(t, "100", s.soon(1, "GET /kv/zoe", 200))
	})
}

func TestAClientKeepsToTheClusterThatItHearsFirst(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		blue, green := unstarted(t, ""), unstarted(t, "")
		book := newBook(nil)
		var statuses []int
		for i, s := range []*served{blue, green} {
			s.cluster = []string{"blue", "green"}[i]
			s.start(0, script.NewMemory())
			resp, err := (&http.Client{Transport: book.Wrap(memnet.Client().Transport)}).Get(s.groups[0].At + "/layout/stored")
			require.NoError(t, err)
			require.NoError(t, resp.Body.Close())
			statuses = append(statuses, resp.StatusCode)
		}
		require.Equal(t, []int{200, 503}, statuses)
	})
}
