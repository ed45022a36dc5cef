package pipeline_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/07-failover/pipeline"
)

// ask sends a request and counts how often the client was told that it may have been sent.
func ask(ctx context.Context, p *pipeline.Pipeline, method, url, body string) (text string, sends int, err error) {
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { sends++ }}
	r, err := http.NewRequestWithContext(httptrace.WithClientTrace(ctx, trace), method, url, strings.NewReader(body))
	if err != nil {
		return "", sends, err
	}
	a, err := p.RoundTrip(r)
	if err != nil {
		return "", sends, err
	}
	defer a.Body.Close()
	got, err := io.ReadAll(a.Body)
	return string(got), sends, err
}

// serve starts a server and returns its address. The handler together answers the batches.
func serve(t *testing.T, inner http.HandlerFunc, together http.Handler) string {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/pipeline" {
			together.ServeHTTP(w, r)
			return
		}
		inner(w, r)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

func echo(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	text := fmt.Sprint(r.Method, r.URL.Path, string(body))
	w.Header().Set("Content-Length", fmt.Sprint(len(text)))
	w.WriteHeader(http.StatusOK)
	io.WriteString(w, text)
}

func TestEachClientGetsItsOwnAnswer(t *testing.T) {
	var messages, alone atomic.Int32
	server, p := serve(t, func(http.ResponseWriter, *http.Request) { alone.Add(1) }, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		messages.Add(1)
		pipeline.Handler(http.HandlerFunc(echo)).ServeHTTP(w, r)
	})), pipeline.New()
	var all sync.WaitGroup
	for n := range 100 {
		all.Go(func() {
			for i := range 50 {
				method, path, body := "GET", fmt.Sprint("/kv/", n), ""
				switch i % 3 {
				case 0:
					method, body = "PUT", fmt.Sprint(" ", i)
				case 1:
					method, path, body = "POST", "/txn", fmt.Sprint(" ", n, i)
				}
				got, sends, err := ask(t.Context(), p, method, server+path, body)
				assert.NoError(t, err)
				assert.Equal(t, fmt.Sprint(method, path, body), got)
				assert.Equal(t, 1, sends)
			}
		})
	}
	all.Wait()
	require.Less(t, int(messages.Load()), 100*50, "some have travelled together")
	require.Zero(t, alone.Load(), "puts, gets and transactions all share messages")
}

func TestAClientThatGivesUpIsToldWhetherItsRequestCanHaveBeenSent(t *testing.T) {
	const lanes = 2
	came, gate := make(chan string, 100), make(chan struct{})
	held := func(w http.ResponseWriter, r *http.Request) {
		came <- r.URL.Path
		<-gate
		w.WriteHeader(http.StatusNoContent)
	}
	server, p := serve(t, held, pipeline.Handler(http.HandlerFunc(held))), pipeline.New()
	ctx, leave := context.WithCancel(t.Context())
	var early sync.WaitGroup
	for range lanes {
		early.Go(func() {
			_, sends, err := ask(ctx, p, "PUT", server+"/kv/early", "v")
			assert.ErrorIs(t, err, context.Canceled)
			assert.Equal(t, 1, sends, "it is with the server")
		})
		<-came
	}
	soon, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, sends, err := ask(soon, p, "PUT", server+"/kv/late", "v")
	require.ErrorIs(t, err, context.DeadlineExceeded)
	require.Zero(t, sends, "it waited for a lane")
	leave()
	early.Wait()
	close(gate)
	_, sends, err = ask(t.Context(), p, "PUT", server+"/kv/last", "v")
	require.NoError(t, err, "the lanes are free again")
	require.Equal(t, 1, sends)
	require.Equal(t, "/kv/last", <-came, "what waited was never sent")
}

func TestAMessageThatFails(t *testing.T) {
	for want, together := range map[string]http.HandlerFunc{
		"the message was refused: 503":  func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) },
		"only nodes of steps 07 and 08": http.NotFound,
		"incomplete response": func(w http.ResponseWriter, _ *http.Request) {
			io.WriteString(w, "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf")
		},
	} {
		_, sends, err := ask(t.Context(), pipeline.New(), "PUT", serve(t, echo, together)+"/kv/a", "v")
		require.ErrorContains(t, err, want)
		require.Equal(t, 1, sends, "perhaps it was carried out")
	}
}

func TestWhatTravelsByItself(t *testing.T) {
	server := serve(t, echo, http.NotFoundHandler())
	for _, what := range [][]string{{"PUT", "/kv/a", strings.Repeat("x", 1<<10+1)}, {"GET", "/kv/" + strings.Repeat("k", 1<<10), ""}, {"GET", "/kv", ""}, {"POST", "/part", "{}"}} {
		got, sends, err := ask(t.Context(), pipeline.New(), what[0], server+what[1], what[2])
		require.NoError(t, err)
		require.Equal(t, strings.Join(what, ""), got)
		require.Equal(t, 1, sends)
	}
}

func TestALargeHeaderTravelsByItself(t *testing.T) {
	r, err := http.NewRequest("GET", serve(t, echo, http.NotFoundHandler())+"/kv/a", nil)
	require.NoError(t, err)
	r.Header.Set("Cookie", strings.Repeat("x", 2<<10))
	a, err := pipeline.New().RoundTrip(r)
	require.NoError(t, err, "a full message of these would be refused, with everybody else's requests")
	a.Body.Close()
}

func TestARequestForHTTPSIsNeverSentInTheClear(t *testing.T) {
	server := serve(t, echo, pipeline.Handler(http.HandlerFunc(echo)))
	_, sends, err := ask(t.Context(), pipeline.New(), "PUT", strings.Replace(server, "http", "https", 1)+"/kv/a", "secret")
	require.Error(t, err, "this server does not speak TLS")
	require.Zero(t, sends)
}

func TestARequestWhoseBodyFailsJoinsNoMessage(t *testing.T) {
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { t.Error("it would have failed the whole message") }}
	server := serve(t, echo, pipeline.Handler(http.HandlerFunc(echo)))
	r, err := http.NewRequestWithContext(httptrace.WithClientTrace(t.Context(), trace), "PUT", server+"/kv/a", iotest.ErrReader(io.ErrClosedPipe))
	require.NoError(t, err)
	r.ContentLength = 5
	_, err = pipeline.New().RoundTrip(r)
	require.ErrorContains(t, err, io.ErrClosedPipe.Error())
}

func TestClosingEndsWhatIsUnderWayAndRefusesTheRest(t *testing.T) {
	came := make(chan struct{})
	server, p := serve(t, echo, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		close(came)
		<-r.Context().Done()
	})), pipeline.New()
	go func() {
		<-came
		p.Close()
	}()
	_, sends, err := ask(t.Context(), p, "PUT", server+"/kv/a", "v")
	require.Error(t, err)
	require.Equal(t, 1, sends, "perhaps it was carried out")

	_, sends, err = ask(t.Context(), p, "PUT", server+"/kv/b", "v")
	require.ErrorIs(t, err, pipeline.ErrClosed)
	require.Zero(t, sends)
}
