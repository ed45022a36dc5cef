package program_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/support/program"
)

// stuck is a store whose reads block until the store has ended.
type stuck struct {
	server.Store
	entered, ended chan struct{}
}

func (s stuck) Get(context.Context, string) (kv.Item, error) {
	s.entered <- struct{}{}
	<-s.ended
	return kv.Item{}, nil
}

// serveStuck runs a program until the test ends, and returns its store and the URL that it prints.
func serveStuck(t *testing.T, flags ...string) (s stuck, url string) {
	printed, out, err := os.Pipe()
	require.NoError(t, err)
	stdout := os.Stdout
	os.Stdout = out
	s = stuck{entered: make(chan struct{}), ended: make(chan struct{})}
	p := program.Program{Listen: "127.0.0.1:0", Open: func(*slog.Logger) (program.Opened, error) {
		return program.Opened{Store: s, Ended: s.ended}, nil
	}}
	status := make(chan int)
	go func() {
		code := p.Run(append(flags, "-serve"))
		out.Close()
		status <- code
	}()
	t.Cleanup(func() {
		close(s.ended)
		assert.Zero(t, <-status, "the exit status")
		os.Stdout = stdout
		printed.Close()
	})
	_, err = fmt.Fscanf(printed, "listening on %s", &url)
	require.NoError(t, err)
	return s, url
}

func TestInflightLimitsTheRequestsInTheStore(t *testing.T) {
	s, url := serveStuck(t, "-inflight", "2")
	answers := make(chan string, 3)
	enters := func() bool {
		go func() {
			a, err := http.Get(url + "/kv/k")
			if err != nil {
				answers <- err.Error()
				return
			}
			a.Body.Close()
			answers <- a.Status
		}()
		select {
		case <-s.entered:
			return true
		case a := <-answers:
			require.Equal(t, "503 Service Unavailable", a)
			return false
		}
	}
	require.True(t, enters(), "the first request is refused")
	require.True(t, enters(), "the second request is refused")
	require.False(t, enters(), "a third request has reached the store")
}
