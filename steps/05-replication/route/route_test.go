package route_test

import (
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
)

func TestARequestFindsTheLeaderAndTheNextOnesGoThere(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		one, leader, three := newFake(t, nil), newFake(t, leads), newFake(t, leads)
		one.takes(to(leader))
		c := dial(t, replication.Leader, one, three, leader)
		require.NoError(t, put(t, c))
		require.Equal(t, []string{"POST /sessions"}, one.takes(nil))
		require.Equal(t, []string{"POST /sessions", "PUT /kv/k"}, leader.takes(nil))
		require.NoError(t, get(t, c))
		require.NoError(t, scan(t, c, "a&b"))
		require.Equal(t, []string{"GET /kv/k", "GET /kv?prefix=a%26b"}, leader.takes(nil), "reads at that level do not name it")

		leader.takes(to(three))
		require.NoError(t, put(t, c))
		require.Equal(t, []string{"PUT /kv/k"}, leader.takes(nil))
		require.Equal(t, []string{"PUT /kv/k"}, three.takes(nil), "another node was promoted")
		require.Empty(t, one.takes(nil))
	})
}

func TestALeaderThatIsNotOnTheListIsFound(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		one, leader := newFake(t, nil), newFake(t, leads)
		one.takes(to(leader))
		c := dial(t, replication.Leader, one)
		require.NoError(t, put(t, c))
		leader.Close()
		one.takes(leads)
		require.NoError(t, put(t, c), "when it has gone, the client returns to the list")
	})
}

func TestARedirectSaysThatNothingHasHappened(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		one, two := newFake(t, nil), newFake(t, nil)
		one.takes(to(two))
		two.takes(to(one))
		c := dial(t, replication.Leader, one, two)
		err := put(t, c)
		require.ErrorContains(t, err, "because of not-leader")
		require.NotErrorIs(t, err, kv.ErrUnknown)
		require.Len(t, append(one.takes(leads), two.takes(nil)...), 6, "two who send us to each other get as many tries as anybody")
		require.NoError(t, put(t, c))

		one.takes(to(two)) // the session is open now, so this time the put itself is redirected
		two.takes(to(one))
		require.NotErrorIs(t, put(t, c), kv.ErrUnknown)
	})
}

func TestARedirectDoesNotSettleAnEarlierSilence(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		one, two := newFake(t, leads), newFake(t, nil)
		two.takes(to(two))
		c := dial(t, replication.Leader, one, two)
		require.NoError(t, put(t, c))
		one.takes(cut)
		err := put(t, c)
		require.ErrorIs(t, err, kv.ErrUnknown)
		require.Contains(t, one.takes(nil), "PUT /kv/k")
	})
}

func TestAServerThatCannotServeIsLeft(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		for name, bad := range map[string]http.HandlerFunc{
			"cut":       cut,
			"hangs":     func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
			"draining":  refuse(503, "draining"),
			"no leader": refuse(503, "no-leader"),
			"itself": func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Location", "nowhere")
				w.WriteHeader(307)
			},
		} {
			for _, level := range []replication.Level{replication.Leader, replication.Session, replication.Stale} {
				one, two := newFake(t, bad), newFake(t, leads)
				c, err := route.Dial(one.URL+","+two.URL, level, client.Config{Dial: memnet.Dial, TryTimeout: 500 * time.Millisecond, Backoff: time.Millisecond})
				require.NoError(t, err)
				defer c.Close()
				for range 2 {
					require.NoError(t, get(t, c), name)
				}
				require.Len(t, one.takes(nil), 1, name)
				require.Len(t, two.takes(nil), 2, name)
			}
		}
	})
}

func TestAServerThatIsGoneIsLeft(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		one, two := newFake(t, leads), newFake(t, leads)
		c := dial(t, replication.Leader, one, two)
		one.Close()
		require.NoError(t, put(t, c))
		two.Close()
		require.ErrorContains(t, put(t, c), "refused")
	})
}

func TestABusyServerIsNotLeft(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		for _, code := range []string{"overloaded", "in-progress"} {
			one, two := newFake(t, refuse(503, code)), newFake(t, leads)
			c := dial(t, replication.Leader, one, two)
			require.ErrorContains(t, get(t, c), "because of "+code)
			require.Len(t, one.takes(nil), 6)
			require.Empty(t, two.takes(nil))
		}
	})
}

func TestOfManyThatFailAtOneServerTheFirstMovesOn(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const readers = 8
		var all sync.WaitGroup
		all.Add(readers)
		// No request is refused until all have arrived.
		one := newFake(t, func(w http.ResponseWriter, r *http.Request) {
			all.Done()
			all.Wait()
			refuse(503, "draining")(w, r)
		})
		two, three := newFake(t, leads), newFake(t, leads)
		c := dial(t, replication.Leader, one, two, three)
		var ended sync.WaitGroup
		for range readers {
			ended.Go(func() {
				if err := get(t, c); err != nil {
					t.Error(err)
				}
			})
		}
		ended.Wait()
		require.Len(t, two.takes(nil), readers)
		require.Empty(t, three.takes(nil))
	})
}

func TestReadsThatAnyServerMayAnswerStayWithOne(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		follower, leader := newFake(t, nil), newFake(t, leads)
		c := dial(t, replication.Stale, follower, leader)
		follower.takes(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == "GET" {
				leads(w, r)
			} else {
				to(leader)(w, r)
			}
		})
		require.NoError(t, put(t, c))
		require.NoError(t, get(t, c))
		require.NoError(t, scan(t, c, "x"))
		_, err := c.Status(t.Context())
		require.Error(t, err) // the answer is not JSON, but all that matters is whom the client asks
		require.Equal(t, []string{"POST /sessions", "GET /kv/k?read=stale", "GET /kv?prefix=x&read=stale"}, follower.takes(nil))
		require.Equal(t, []string{"POST /sessions", "PUT /kv/k", "GET /status"}, leader.takes(nil))
	})
}

func TestALearnerSendsReadersElsewhere(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		learner, leader := newFake(t, nil), newFake(t, leads)
		learner.takes(to(leader))
		c := dial(t, replication.Session, learner, leader)
		require.NoError(t, get(t, c))
		require.NoError(t, get(t, c))
		require.Len(t, learner.takes(nil), 1)
		require.Len(t, leader.takes(nil), 2)
	})
}

func TestAListOfServersMayComeFromAFile(t *testing.T) {
	c, err := route.Dial("\ufeffhttp://127.0.0.1:1, http://127.0.0.1:2\r\n", replication.Leader, client.Config{})
	require.NoError(t, err)
	c.Close()
}

func TestAnAddressThatIsNoneIsRefused(t *testing.T) {
	for bad, says := range map[string]string{
		"":                       `""`,
		"http://a:1,":            `""`,
		"http://a:1 http://b:2":  `"http://a:1 http://b:2"`,
		"a:1":                    `"a:1"`,
		"https://a:1":            `"https://a:1"`,
		"http://a:1/kv":          `"http://a:1/kv"`,
		"http://a:1,http://a:1/": "http://a:1 appears twice",
	} {
		_, err := route.Dial(bad, replication.Leader, client.Config{})
		require.ErrorIs(t, err, kv.ErrInvalid, bad)
		require.ErrorContains(t, err, says)
	}
	c, err := route.Dial("http://a:1,http://b:2/,http://[::1]:3", replication.Leader, client.Config{})
	require.NoError(t, err)
	c.Close()
}

// A late failure must not make the route leave the server that other requests have moved to in the
// meantime.
func TestALateFailureMovesNobody(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		goOn := make(chan struct{})
		one, two, three := newFake(t, nil), newFake(t, leads), newFake(t, leads)
		c := dial(t, replication.Leader, one, two, three)
		asked := make(chan struct{})
		one.takes(func(w http.ResponseWriter, r *http.Request) {
			close(asked)
			one.takes(to(three))
			<-goOn
			refuse(503, "draining")(w, r)
		})
		slow := make(chan error)
		go func() { slow <- get(t, c) }()
		<-asked
		require.NoError(t, get(t, c), "one has sent us to three")
		close(goOn)
		require.NoError(t, <-slow)
		require.NoError(t, get(t, c))
		require.Empty(t, two.takes(nil))
		require.Len(t, three.takes(nil), 3)
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestWhoLeadsNextIsAskedSoon(t *testing.T) {
	for range 20 { // the pauses are random
		synctest.Test(t, func(t *testing.T) {
			began, vacant := time.Now(), 3*time.Second
			answers := func(http.RoundTripper) http.RoundTripper {
				return roundTripper(func(r *http.Request) (*http.Response, error) {
					w := httptest.NewRecorder()
					if time.Since(began) < vacant {
						w.Header().Set("Retry-After", "0")
						refuse(503, "no-leader")(w, r)
					} else {
						at("")(w, r)
					}
					return w.Result(), nil
				})
			}
			c, err := route.Dial("http://n1:1,http://n2:1", replication.Leader, client.Config{Wrap: answers})
			require.NoError(t, err)
			defer c.Close()
			require.NoError(t, get(t, c))
			require.Less(t, time.Since(began), vacant+300*time.Millisecond)
		})
	}
}
