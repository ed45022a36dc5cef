package pipeline_test

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"log"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/locked"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/07-failover/pipeline"
)

func request(t *testing.T, method, url, body string, header ...string) *http.Request {
	t.Helper()
	r, err := http.NewRequest(method, url, strings.NewReader(body))
	assert.NoError(t, err)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	return r
}

// answered holds the parts of a response that the tests compare.
type answered struct {
	Status                           int
	ETag, Location, RetryAfter, Body string
}

func read(t *testing.T, a *http.Response, err error) (got answered) {
	t.Helper()
	if !assert.NoError(t, err) {
		return got
	}
	defer a.Body.Close()
	body, err := io.ReadAll(a.Body)
	assert.NoError(t, err)
	if u, err := a.Location(); err == nil {
		got.Location = u.String()
	}
	got.Status, got.ETag, got.RetryAfter, got.Body = a.StatusCode, a.Header.Get("ETag"), a.Header.Get("Retry-After"), string(body)
	return got
}

// message sends the requests as one batch, and returns their responses.
func message(t *testing.T, server string, requests ...*http.Request) (all []answered) {
	t.Helper()
	var text bytes.Buffer
	for _, r := range requests {
		require.NoError(t, r.Write(&text))
	}
	a, err := memnet.Client().Post(server+"/pipeline", "application/http", &text)
	require.NoError(t, err)
	defer a.Body.Close()
	require.Equal(t, http.StatusOK, a.StatusCode)
	in := bufio.NewReader(a.Body)
	for _, r := range requests {
		a, err := http.ReadResponse(in, r)
		all = append(all, read(t, a, err))
	}
	_, err = in.ReadByte()
	require.Equal(t, io.EOF, err)
	return all
}

func TestAnAnswerIsTheSameInCompany(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := server.New(session.NewStore(locked.NewMap(), session.NewTable("x", 10)), server.Config{
			Log: slog.New(slog.DiscardHandler),
			Changes: map[string]server.Change{"/txn": func(_ context.Context, _ session.Identity, body []byte) (kv.Version, error) {
				if len(body) == 0 {
					return 0, server.NewProblem(http.StatusBadRequest, server.CodeInvalid, "nothing to do")
				}
				return kv.Version(len(body)), nil
			}},
			Wrap: func(inner http.Handler) http.Handler {
				return pipeline.Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if strings.HasSuffix(r.URL.Path, "/elsewhere") {
						p := server.NewProblem(http.StatusTemporaryRedirect, "not-leader", "ask another")
						p.Elsewhere = "http://127.0.0.1:1"
						p.ServeHTTP(w, r)
						return
					}
					inner.ServeHTTP(w, r)
				}))
			},
		})
		l := memnet.Listen(t, memnet.Address())
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- s.Run(ctx, l) }()
		defer func() { stop(); require.NoError(t, <-ended) }()
		at := "http://" + l.Addr().String()
		ask := func(method, key, body string, header ...string) *http.Request {
			return request(t, method, at+"/kv/"+key, body, header...)
		}
		alone := func(r *http.Request) answered {
			a, err := memnet.Client().Transport.RoundTrip(r)
			return read(t, a, err)
		}
		require.Equal(t, 204, alone(ask("PUT", "a", "1")).Status)
		require.Equal(t, 204, alone(ask("PUT", "long", strings.Repeat("x", kv.MaxValue))).Status)
		var want []answered
		var requests []*http.Request
		for _, q := range []func() *http.Request{
			func() *http.Request { return ask("GET", "a", "") },
			func() *http.Request { return ask("GET", "long", "") },
			func() *http.Request { return ask("GET", "a", "", "If-None-Match", `"1"`) },
			func() *http.Request { return ask("GET", "nothing", "") },
			func() *http.Request { return ask("GET", "elsewhere?x=%20", "") },
			func() *http.Request { return ask("PUT", "a", "2", "If-Match", `"7"`) },
			func() *http.Request { return ask("PUT", "a", "2", "If-Match", `nonsense`) },
			func() *http.Request { return ask("PUT", "a", "2", "Idempotency-Key", "forgotten/1") },
			func() *http.Request { return ask("DELETE", "nothing", "") },
			func() *http.Request { return request(t, "POST", at+"/txn", "{}") },
			func() *http.Request { return request(t, "POST", at+"/txn", "") },
		} {
			want, requests = append(want, alone(q())), append(requests, q())
		}
		require.Empty(t, cmp.Diff(want, message(t, at, requests...)))
		statuses := map[int]bool{}
		for _, a := range want {
			statuses[a.Status] = true
		}
		for _, status := range []int{200, 304, 307, 400, 404, 410, 412} {
			require.Contains(t, statuses, status)
		}
		done := message(t, at, ask("PUT", "a", "2"), ask("PUT", "b", "1", "If-None-Match", "*"))[1]
		require.Equal(t, http.StatusNoContent, done.Status)
		require.NotEmpty(t, done.ETag)
	})
}

func noContent(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }

func TestAPanicIsOfOneMessage(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var told strings.Builder
		f := memnet.Server(t, pipeline.Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/kv/bad" {
				panic("a mistake")
			}
			noContent(w, r)
		})))
		synctest.Wait()
		f.Config.ErrorLog = log.New(&told, "", 0)
		text := ""
		for _, key := range []string{"good", "bad", "good"} {
			text += "GET /kv/" + key + " HTTP/1.1\r\nHost: x\r\n\r\n"
		}
		_, err := memnet.Client().Post(f.URL+"/pipeline", "application/http", strings.NewReader(text))
		require.Error(t, err)
		r := request(t, "GET", f.URL+"/kv/good", "")
		require.Equal(t, http.StatusNoContent, message(t, f.URL, r)[0].Status)
		f.Close()
		require.Contains(t, told.String(), "a mistake")
	})
}

func TestAMessageIsCarriedOutWhollyOrNotAtAll(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var carried atomic.Int32
		f := memnet.Server(t, pipeline.Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			carried.Add(1)
			noContent(w, r)
		})))
		const good = "PUT /kv/a HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\nv"
		long := "PUT /kv/a HTTP/1.1\r\nHost: x\r\nContent-Length: 60000\r\n\r\n" + strings.Repeat("v", 60000)
		for body, why := range map[string]string{
			good + "nonsense\r\n\r\n":                             "request 2: malformed HTTP request",
			good + "POST /promote HTTP/1.1\r\nHost: x\r\n\r\n":    `request 2: POST \"/promote\" cannot be batched`,
			good + "GET /txn HTTP/1.1\r\nHost: x\r\n\r\n":         `request 2: GET \"/txn\" cannot be batched`,
			good + good[:len(good)-1]:                             "request 2: unexpected EOF",
			good + strings.Replace(good, "th: 1", "th: 70000", 1): "request 2: its Content-Length is 70000",
			strings.Repeat(good, 129):                             "at most 128",
			strings.Repeat(long, 5):                               "http: request body too large",
		} {
			a, err := memnet.Client().Post(f.URL+"/pipeline", "application/http", strings.NewReader(body))
			got := read(t, a, err)
			require.Equal(t, http.StatusBadRequest, got.Status)
			require.Contains(t, got.Body, why)
			require.Zero(t, carried.Load(), why)
		}
		a, err := memnet.Client().Get(f.URL + "/pipeline")
		require.Equal(t, http.StatusMethodNotAllowed, read(t, a, err).Status)
		require.Equal(t, "POST", a.Header.Get("Allow"))
		require.Empty(t, message(t, f.URL))
	})
}

func TestTooManyMessagesWait(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const maxMessages = 32
		var now, most atomic.Int32
		enough := make(chan struct{})
		open := sync.OnceFunc(func() { close(enough) })
		f := memnet.Server(t, pipeline.Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			n := now.Add(1)
			defer now.Add(-1)
			for m := most.Load(); n > m && !most.CompareAndSwap(m, n); m = most.Load() {
			}
			if n == maxMessages {
				open()
			}
			<-enough
			noContent(w, r)
		})))
		var all sync.WaitGroup
		for range 2 * maxMessages {
			all.Go(func() {
				r := request(t, "GET", f.URL+"/kv/a", "")
				assert.Equal(t, http.StatusNoContent, message(t, f.URL, r)[0].Status)
			})
		}
		all.Wait()
		require.EqualValues(t, maxMessages, most.Load())
	})
}
