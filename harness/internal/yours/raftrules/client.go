package raftrules

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/yours/raftwatch"
)

// clientKey is the key that clients write and read.
const clientKey = "/kv/seats"

// request is a client's request to the node. It runs in the background.
type request struct {
	began      time.Time
	httpStatus atomic.Int64 // the HTTP status; 0 until there is one, and hungUp if there never will be
}

const hungUp = -1

func (r *request) status() int     { return int(r.httpStatus.Load()) }
func (r *request) succeeded() bool { return r.status()/100 == 2 }
func (r *request) failed() bool    { return r.status() != 0 && !r.succeeded() }

// sendClientRequest sends the node a PUT or a GET.
func (c *conversation) sendClientRequest(method string) *request {
	r := &request{began: time.Now()}
	name, url := raftwatch.NodeName(c.nodeID), "http://"+c.clients+clientKey
	c.rec.Event(history.Event{Kind: history.Note, Node: name, Text: "gets a client's " + method})
	c.tasks.Go(func() {
		value := ""
		if method == http.MethodPut {
			value = "40"
		}
		status, _, err := c.exchange(c.ctx, method, url, value)
		if err != nil {
			r.httpStatus.Store(hungUp)
			return
		}
		c.rec.Event(history.Event{Kind: history.Note, Node: name, Text: fmt.Sprintf("answers the %s with %d", method, status)})
		r.httpStatus.Store(int64(status))
	})
	return r
}

func (c *conversation) put() *request { return c.sendClientRequest(http.MethodPut) }

// retryWrite returns write, or a new one if write is nil or has failed. A node may refuse clients for a
// while after it has won.
func (c *conversation) retryWrite(write *request) *request {
	if write == nil || write.failed() && time.Since(write.began) > 2*pollInterval {
		return c.put()
	}
	return write
}

func (c *conversation) exchange(ctx context.Context, method, url, body string) (status int, answer []byte, err error) {
	r, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	if method == http.MethodPost {
		r.Header.Set("Content-Type", "application/json")
	}
	response, err := c.client.Do(r)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	answer, err = io.ReadAll(io.LimitReader(response.Body, maxBodySize))
	return response.StatusCode, answer, err
}
