package launch

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"zeyrho/harness/rig/curl"
)

const (
	// loadKey is the key that the load counts in.
	loadKey = "/kv/load"
	// loadPause is the time between two of its writes.
	loadPause = 20 * time.Millisecond
)

// load is a client that counts through the gateway. It reads the count before each write, so it notices if an
// acknowledged write has gone, even for a moment.
type load struct {
	cancel context.CancelFunc
	done   chan struct{}

	// These belong to its goroutine until done is closed.
	writes     int // how many were acknowledged
	highest    int // the last count that was acknowledged
	longestGap time.Duration
	loss       string // the first sign of a lost write; "" if there is none
}

func (sh *shell) startLoad() error {
	if sh.load != nil {
		return errors.New(`a client is writing already; "load off" stops it`)
	}
	ctx, cancel := context.WithCancel(sh.ctx)
	sh.load = &load{cancel: cancel, done: make(chan struct{})}
	go sh.load.run(ctx, sh.gateway)
	sh.say(`a client is incrementing the key "load"; "load off" stops it`)
	return nil
}

func (sh *shell) stopLoad() error {
	l := sh.load
	if l == nil {
		return errors.New(`no client is writing; "load" starts one`)
	}
	sh.load = nil
	l.cancel()
	<-l.done
	_, _, answered := l.read(sh.ctx, sh.gateway)
	sh.say("%d writes were acknowledged; the longest gap was %.2f s", l.writes, l.longestGap.Seconds())
	switch {
	case l.loss != "":
		sh.say("A WRITE WAS LOST: %s", l.loss)
	case l.writes == 0:
		sh.say("so there was nothing to lose")
	case !answered:
		sh.say("no node answers now, so they cannot be checked")
	default:
		sh.say("no acknowledged write was lost")
	}
	return nil
}

func (l *load) run(ctx context.Context, g *gateway) {
	defer close(l.done)
	last := time.Now()
	for ; ctx.Err() == nil; time.Sleep(loadPause) {
		acknowledged := l.increment(ctx, g)
		l.longestGap = max(l.longestGap, time.Since(last))
		if acknowledged {
			last = time.Now()
		}
	}
}

// increment reports whether its write was acknowledged.
func (l *load) increment(ctx context.Context, g *gateway) bool {
	count, condition, answered := l.read(ctx, g)
	if !answered {
		return false
	}
	a := g.ask(ctx, curl.Request{Method: http.MethodPut, Path: loadKey, Header: condition, Body: fmt.Sprint(count + 1)})
	if !a.OK() {
		return false
	}
	l.writes, l.highest = l.writes+1, count+1
	return true
}

// read returns the count, and the condition under which it may be overwritten.
func (l *load) read(ctx context.Context, g *gateway) (count int, condition string, answered bool) {
	switch a := g.ask(ctx, curl.Request{Method: http.MethodGet, Path: loadKey}); a.StatusCode {
	case http.StatusNotFound:
		condition = "If-None-Match: *"
	case http.StatusOK:
		count, _ = strconv.Atoi(a.Text) // anything else is 0, and so a loss
		condition = "If-Match: " + a.Header.Get("ETag")
	default:
		return 0, "", false
	}
	if count < l.highest && l.loss == "" {
		l.loss = fmt.Sprintf("the count %d was acknowledged, and a later read found %d", l.highest, count)
	}
	return count, condition, true
}
