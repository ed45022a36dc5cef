package bench

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// tryLoad opens a load on a handler and lets it ask for a moment.
func tryLoad(t *testing.T, ask request, h http.HandlerFunc) (n Numbers, err error) {
	defer catch(&err)
	server := httptest.NewServer(h)
	defer server.Close()
	return wired(ask)(t.Context(), small(t), server.URL, 3)(t.Context(), 10*time.Millisecond), nil
}

func TestALoadAsksForAllKeysAndMeasures(t *testing.T) {
	var mu sync.Mutex
	asked := 0
	s, err := tryLoad(t, get, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		asked++
		mu.Unlock()
		assert.Regexp(t, "^/kv/key-000[0-9]$", r.URL.Path)
		io.WriteString(w, strings.Repeat("x", 20))
	})
	require.NoError(t, err)
	assert.Positive(t, asked)
	assert.Positive(t, s.PerSecond)
	assert.LessOrEqual(t, s.P50, s.P99)
}

func TestAPutCarriesItsValue(t *testing.T) {
	_, err := tryLoad(t, put, func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		assert.NoError(t, err)
		assert.Len(t, body, 20)
		assert.Empty(t, r.Header.Get("Idempotency-Key"))
		w.WriteHeader(http.StatusNoContent)
	})
	require.NoError(t, err)
}

func TestEachClientHasASessionAndCounts(t *testing.T) {
	var mu sync.Mutex
	sessions := 0
	last := map[string]string{}
	_, err := tryLoad(t, putOnce, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if r.Method == http.MethodPost {
			sessions++
			io.WriteString(w, `{"session":"`+string(rune('a'+sessions))+`"}`)
			return
		}
		id, number, _ := strings.Cut(r.Header.Get("Idempotency-Key"), "/")
		assert.NotEqual(t, last[id], number)
		last[id] = number
		w.WriteHeader(http.StatusNoContent)
	})
	require.NoError(t, err)
	assert.Equal(t, 3, sessions)
	assert.Len(t, last, 3)
}

// A refusal is quick, so it must not count as an answer.
func TestARefusalOrAWrongAnswerIsAnError(t *testing.T) {
	_, err := tryLoad(t, get, func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "too much", http.StatusServiceUnavailable)
	})
	require.ErrorContains(t, err, "503 Service Unavailable: too much")
	_, err = tryLoad(t, get, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "short") })
	require.ErrorContains(t, err, "5 bytes and not 20")
	_, err = tryLoad(t, putOnce, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "no JSON") })
	require.ErrorContains(t, err, "open a session")
}

// The protocol is tried here without Redis, which may not be installed.
func TestASetIsAListOfStringsAfterTheirLengths(t *testing.T) {
	for answer, wrong := range map[string]bool{"+OK\r\n": false, "-OOM too much\r\n": true} {
		near, far := net.Pipe()
		sent := make(chan string, 1)
		go func() {
			text := make([]byte, 100)
			n, _ := far.Read(text)
			sent <- string(text[:n])
			far.Write([]byte(answer))
		}()
		err := set(&connection{conn: near, in: bufio.NewReader(near)}, "key-1", []byte("abc"))
		assert.Equal(t, wrong, err != nil, "%q: %v", answer, err)
		assert.Equal(t, "*3\r\n$3\r\nSET\r\n$5\r\nkey-1\r\n$3\r\nabc\r\n", <-sent)
		near.Close()
	}
}
