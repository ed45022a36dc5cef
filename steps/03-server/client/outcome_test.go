package client_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/locked"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/session"
)

func TestAWriteWhoseReplyIsLostIsAppliedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		serve(t, n, newStore(10), server.Config{})
		c := dial(t, n, client.Config{})
		n.lose = first(3, isPut)
		r, err := c.Do(t.Context(), put("k", "v"))
		require.NoError(t, err)
		require.Equal(t, kv.Result{Status: kv.Done, Version: 1}, r)
		r, err = c.Do(t.Context(), put("k", "w"))
		require.NoError(t, err)
		require.EqualValues(t, 2, r.Version, "the first one used up one version, not four")
	})
}

func TestSilenceIsNeverTakenForANo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		store := newStore(10)
		serve(t, n, store, server.Config{})
		c := dial(t, n, client.Config{})
		n.lose = isPut
		_, err := c.Do(t.Context(), put("k", "v"))
		require.ErrorIs(t, err, kv.ErrUnknown, "the request went out and no answer came, so it may have happened")
		it, err := store.Get(t.Context(), "k")
		require.NoError(t, err)
		require.EqualValues(t, 1, it.Version, "it has happened, and once")
	})
}

func TestALaterRefusalDoesNotSettleAnEarlierSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		stop := serve(t, n, newStore(10), server.Config{})
		c := dial(t, n, client.Config{})
		n.lose = func(request []byte) bool {
			if isPut(request) {
				go stop() // after this, nobody listens
				return true
			}
			return false
		}
		_, err := c.Do(t.Context(), put("k", "v"))
		require.ErrorIs(t, err, kv.ErrUnknown, "the first try got no answer, and the refused connection of the second says nothing about it")
		require.ErrorContains(t, err, "refused")
	})
}

func TestWhereNobodyListensNothingHappens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		n.Close()
		c := dial(t, n, client.Config{Attempts: 4})
		_, err := c.Do(t.Context(), put("k", "v"))
		require.ErrorContains(t, err, "refused")
		require.NotErrorIs(t, err, kv.ErrUnknown)
		require.EqualValues(t, 4, n.dials.Load())
	})
}

func TestAServerThatComesBackIsFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		c := dial(t, n, client.Config{TryTimeout: time.Second})
		go func() {
			time.Sleep(5 * time.Second)
			serve(t, n, newStore(10), server.Config{})
		}()
		r, err := c.Do(t.Context(), put("k", "v"))
		synctest.Wait() // serve may still be recording how to stop the server
		require.NoError(t, err)
		require.EqualValues(t, 1, r.Version)
	})
}

func TestAForgottenSessionIsReplacedIfNothingCanHaveHappened(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		serve(t, n, newStore(1), server.Config{}) // room for one session
		a, b := dial(t, n, client.Config{}), dial(t, n, client.Config{})
		for i := range 6 {
			r, err := []*client.Client{a, b}[i%2].Do(t.Context(), put("k", "v"))
			require.NoError(t, err, "the session is forgotten and no earlier copy went out, so the write must go on in a new session")
			require.EqualValues(t, i+1, r.Version)
		}
	})
}

// Two clients share one session by mistake, and send different commands with the same number.
func TestANumberThatSomebodyElseHasUsedIsNotTakenForAYes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		store := session.NewStore(locked.NewMap(), session.NewTable("inc", 10))
		serve(t, n, store, server.Config{})
		c := dial(t, n, client.Config{})
		_, err := c.Do(t.Context(), put("k", "v"))
		require.NoError(t, err)
		_, err = store.DoOnce(t.Context(), session.Identity{Session: "inc-1", Number: 2}, put("k", "of the other"))
		require.NoError(t, err)
		n.lose = first(1, isPut) // lose the first reply, so that the outcome is unknown at first
		_, err = c.Do(t.Context(), put("k", "w"))
		require.ErrorContains(t, err, "its number was already used for a different request")
		require.NotErrorIs(t, err, kv.ErrUnknown)
		r, err := c.Do(t.Context(), put("k", "w"))
		require.NoError(t, err, "and the next number is free")
		require.EqualValues(t, 3, r.Version)
	})
}

func TestAForgottenSessionLeavesARetryUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		store := newStore(1)
		serve(t, n, store, server.Config{})
		c := dial(t, n, client.Config{})
		once := first(1, isPut)
		n.lose = func(request []byte) bool {
			if once(request) {
				store.OpenSession(t.Context())
				return true
			}
			return false
		}
		_, err := c.Do(t.Context(), put("k", "v"))
		require.ErrorIs(t, err, kv.ErrUnknown, "one copy got no answer, and the next found its session forgotten: the first may have been applied")
		r, err := c.Do(t.Context(), put("k", "w"))
		require.NoError(t, err)
		require.EqualValues(t, 2, r.Version, "it was applied once, and the client goes on")
	})
}

func TestAServerThatNeverAnswersEndsInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		pretend(t, n, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/sessions" {
				w.WriteHeader(http.StatusCreated)
				fmt.Fprint(w, `{"session":"s-1"}`)
				return
			}
			<-r.Context().Done()
		})
		c := dial(t, n, client.Config{TryTimeout: time.Second, Timeout: 5 * time.Second})
		began := time.Now()
		_, err := c.Get(t.Context(), "k")
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.NotErrorIs(t, err, kv.ErrUnknown, "a read has nothing to be unsure of")
		require.LessOrEqual(t, time.Since(began), 5*time.Second)

		began = time.Now()
		_, err = c.Do(t.Context(), put("k", "v"))
		require.ErrorIs(t, err, kv.ErrUnknown)
		require.LessOrEqual(t, time.Since(began), 5*time.Second)

		ctx, cancel := context.WithTimeout(t.Context(), time.Second/2)
		defer cancel()
		began = time.Now()
		_, err = c.Do(ctx, put("k", "v"))
		require.ErrorIs(t, err, kv.ErrUnknown)
		require.Equal(t, time.Second/2, time.Since(began))
	})
}

func TestWritesWaitForEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		var under atomic.Int32
		pretend(t, n, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/sessions" {
				w.WriteHeader(http.StatusCreated)
				fmt.Fprint(w, `{"session":"s-1"}`)
				return
			}
			if under.Add(1) > 1 {
				t.Error("two writes of a session are in flight")
			}
			time.Sleep(time.Second)
			under.Add(-1)
			w.Header().Set("ETag", `"1"`)
			w.WriteHeader(http.StatusNoContent)
		})
		c := dial(t, n, client.Config{})
		ended := make(chan error)
		for range 3 {
			go func() {
				_, err := c.Do(t.Context(), put("k", "v"))
				ended <- err
			}()
		}
		for range 3 {
			require.NoError(t, <-ended)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second/2)
		defer cancel()
		go func() {
			_, err := c.Do(t.Context(), put("k", "v"))
			ended <- err
		}()
		synctest.Wait()
		_, err := c.Do(ctx, put("k", "v"))
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.NotErrorIs(t, err, kv.ErrUnknown, "its turn never came")
		require.NoError(t, <-ended)
	})
}

// refusals starts a server that refuses n times and then succeeds.
func refusals(t *testing.T, n int32, refuse http.HandlerFunc) *network {
	network := newNetwork()
	var seen atomic.Int32
	pretend(t, network, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/sessions":
			w.WriteHeader(http.StatusCreated)
			fmt.Fprint(w, `{"session":"s-1"}`)
		case seen.Add(1) <= n:
			refuse(w, r)
		default:
			w.Header().Set("ETag", `"7"`)
			w.WriteHeader(http.StatusNoContent)
		}
	})
	return network
}

func overloaded(retryAfter string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", retryAfter)
		w.WriteHeader(http.StatusServiceUnavailable)
		fmt.Fprint(w, `{"code":"overloaded","detail":"busy"}`)
	}
}

func TestABusyServerIsGivenTheTimeThatItAsksFor(t *testing.T) {
	for after, bounds := range map[string][2]time.Duration{
		"1":        {3 * time.Second, 3 * time.Second},
		"86400":    {6 * time.Second, 6 * time.Second}, // bounded
		"tomorrow": {0, time.Second},                   // the backoff alone
		"-1":       {0, time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := dial(t, refusals(t, 3, overloaded(after)), client.Config{})
			began := time.Now()
			r, err := c.Do(t.Context(), put("k", "v"))
			require.NoError(t, err, "three tries were refused with Retry-After: %s, and the fourth would have succeeded. Did the client give up, or pause until its time was over?", after)
			require.EqualValues(t, 7, r.Version)
			took := time.Since(began).Round(10 * time.Millisecond)
			require.GreaterOrEqual(t, took, bounds[0], "three tries were refused with Retry-After: %s, and the pauses after them add up to too little. A pause must last as long as the server asks", after)
			require.LessOrEqual(t, took, bounds[1], "three pauses after Retry-After: %s were too long", after)
		})
	}
}

func TestAWriteThatIsInProgressIsAskedForAgain(t *testing.T) {
	inProgress := func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
		fmt.Fprint(w, `{"code":"in-progress"}`)
	}
	synctest.Test(t, func(t *testing.T) {
		r, err := dial(t, refusals(t, 3, inProgress), client.Config{}).Do(t.Context(), put("k", "v"))
		require.NoError(t, err)
		require.EqualValues(t, 7, r.Version)
	})
	synctest.Test(t, func(t *testing.T) {
		once, busy := true, overloaded("1")
		n := refusals(t, 100, func(w http.ResponseWriter, r *http.Request) {
			if once {
				once = false
				inProgress(w, r)
				return
			}
			busy(w, r)
		})
		_, err := dial(t, n, client.Config{Attempts: 3}).Do(t.Context(), put("k", "v"))
		require.ErrorIs(t, err, kv.ErrUnknown, "what comes later says nothing of what is in flight")
	})
}

func TestARefusalOfEveryTryIsANo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := dial(t, refusals(t, 100, overloaded("1")), client.Config{Attempts: 3})
		_, err := c.Do(t.Context(), put("k", "v"))
		require.ErrorContains(t, err, "busy")
		require.NotErrorIs(t, err, kv.ErrUnknown, "every copy was refused, so the write certainly did not happen")
	})
}

func TestWithoutASessionNothingWasSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		pretend(t, n, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusInternalServerError)
			fmt.Fprint(w, `{"code":"unknown","detail":"it may have happened: the disk has failed"}`)
		})
		_, err := dial(t, n, client.Config{}).Do(t.Context(), put("k", "v"))
		require.NotErrorIs(t, err, kv.ErrUnknown)
		require.ErrorContains(t, err, "nothing was written, because no session could be opened: the disk has failed")
	})
}

func TestAServerMaySayThatTheKeyIsNew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := refusals(t, 1, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("ETag", `"7"`)
			w.WriteHeader(http.StatusCreated)
		})
		got, err := dial(t, n, client.Config{}).Do(t.Context(), put("k", "v"))
		require.NoError(t, err)
		require.Equal(t, kv.Result{Status: kv.Done, Version: 7}, got)
	})
}

func TestOnlyARefusalOfOurServerIsANo(t *testing.T) {
	for _, c := range []struct {
		status  int
		body    string
		unknown bool
	}{
		{502, "<html>bad gateway</html>", true},
		{404, "<html>not found</html>", true},
		{200, "", true},
		{204, "", true}, // without a version
		{500, `{"code":"unknown"}`, true},
		{409, `{"code":"request-superseded"}`, true},
		{503, `{"code":"in-progress"}`, true},
		{412, `{"code":"conflict"}`, false}, // a definite refusal, even without the current version
		{500, `{"code":"failed","detail":"disk on fire"}`, false},
		{404, `{"code":"no-such-path"}`, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := refusals(t, 100, func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(c.status)
				fmt.Fprint(w, c.body)
			})
			_, err := dial(t, n, client.Config{Attempts: 3}).Do(t.Context(), put("k", "v"))
			require.Error(t, err)
			if c.unknown {
				require.ErrorIs(t, err, kv.ErrUnknown, "the answer %d %s leaves the outcome open", c.status, c.body)
			} else {
				require.NotErrorIs(t, err, kv.ErrUnknown, "the answer %d %s is a plain no", c.status, c.body)
			}
		})
	}
}

func TestAnAnswerWithoutEndIsNotReadToItsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		var sent atomic.Int64
		pretend(t, n, func(w http.ResponseWriter, r *http.Request) {
			for r.Context().Err() == nil {
				k, err := w.Write(bytes.Repeat([]byte("x"), 1<<16))
				if err != nil {
					return
				}
				sent.Add(int64(k))
			}
		})
		_, err := dial(t, n, client.Config{Attempts: 1}).Get(t.Context(), "k")
		require.ErrorContains(t, err, "longer than")
		require.Less(t, sent.Load(), int64(2*kv.MaxValue))
	})
}

func TestAnAnswerThatBreaksOffIsNone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		var seen atomic.Int32
		pretend(t, n, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", `"1"`)
			w.Header().Set("Content-Length", "10")
			fmt.Fprint(w, strings.Repeat("x", 5))
			if seen.Add(1) > 1 {
				fmt.Fprint(w, "yyyyy")
			}
		})
		it, err := dial(t, n, client.Config{}).Get(t.Context(), "k")
		require.NoError(t, err)
		require.Equal(t, "xxxxxyyyyy", string(it.Value))
	})
}

func TestWithoutAConnectionNothingWasSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		stop := serve(t, n, newStore(10), server.Config{})
		c := dial(t, n, client.Config{})
		_, err := c.Do(t.Context(), put("k", "v")) // opens the session
		require.NoError(t, err)
		stop()
		synctest.Wait()

		_, err = c.Do(t.Context(), put("k", "w"))
		require.Error(t, err)
		require.NotErrorIs(t, err, kv.ErrUnknown, "no try got a connection, so the write certainly did not happen")
	})
}

// A request that was refused has not happened, but the network may still deliver a duplicate of it.
func TestOnlyAWriteThatNeverLeftIsCalledUnsent(t *testing.T) {
	type unsent interface {
		error
		Unsent()
	}
	for name, c := range map[string]struct {
		refused string // the path that gets 503; "" if nobody listens
		want    bool
	}{
		"nobody listens":         {"", true},
		"the session is refused": {"/sessions", true},
		"the write is refused":   {"/kv/k", false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newNetwork()
				pretend(t, n, func(w http.ResponseWriter, r *http.Request) {
					if r.URL.Path == c.refused {
						server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded, "busy").ServeHTTP(w, r)
						return
					}
					w.WriteHeader(http.StatusCreated)
					fmt.Fprint(w, `{"session": "s"}`)
				})
				if c.refused == "" {
					n.Close()
					synctest.Wait()
				}

				_, err := dial(t, n, client.Config{Attempts: 2}).Do(t.Context(), put("k", "v"))
				require.Error(t, err)
				require.NotErrorIs(t, err, kv.ErrUnknown)
				_, got := errors.AsType[unsent](err)
				require.Equal(t, c.want, got, err)
			})
		})
	}
}
