package launch

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// electionLimit is how long the gateway looks for a node that does not answer 503.
	electionLimit = 4 * time.Second
	// longestBody is how many bytes of a request or an answer are passed on.
	longestBody = 16 << 20
)

// gateway passes each request on to whichever node leads, so that a reader need not look for it.
type gateway struct {
	addr   string
	nodes  []string
	leader atomic.Int64 // the index of the node that has answered last
}

// answer is what a node has said.
type answer struct {
	status int
	header http.Header
	body   []byte
}

// openGateway serves until ctx ends.
func openGateway(ctx context.Context, port int, nodes []string) (*gateway, error) {
	g := &gateway{addr: loopback(port), nodes: nodes}
	l, err := net.Listen("tcp", g.addr)
	if err != nil {
		return nil, errTaken(port)
	}
	server := &http.Server{Handler: g, ReadHeaderTimeout: time.Minute}
	context.AfterFunc(ctx, func() { server.Close() })
	go server.Serve(l)
	return g, nil
}

func (g *gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, longestBody))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	a := g.ask(r.Context(), r.Method, r.URL.RequestURI(), r.Header, body)
	maps.Copy(w.Header(), a.header)
	w.WriteHeader(a.status)
	w.Write(a.body)
}

// ask tries one node after another, as long as the request is known not to have happened.
func (g *gateway) ask(ctx context.Context, method, path string, header http.Header, body []byte) answer {
	last := answer{status: http.StatusServiceUnavailable, body: []byte("no node is running\n")}
	for began := time.Now(); time.Since(began) < electionLimit && ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		first := int(g.leader.Load())
		for i := range g.nodes {
			node := (first + i) % len(g.nodes)
			a, err := send(ctx, method, "http://"+g.nodes[node]+path, header, body)
			switch {
			case errors.Is(err, syscall.ECONNREFUSED):
			case err != nil:
				return answer{status: http.StatusBadGateway, body: fmt.Appendf(nil, "n%d gave no answer, so the outcome is unknown\n", node+1)}
			case a.saysNotHere(path):
				last = a
			default:
				g.leader.Store(int64(node))
				return a
			}
		}
	}
	return last
}

// saysNotHere reports whether a is a 503. A call has its status in the body.
func (a answer) saysNotHere(path string) bool {
	var result struct{ Status int }
	if strings.HasPrefix(path, "/rpc/") && json.Unmarshal(a.body, &result) == nil && result.Status != 0 {
		return result.Status == http.StatusServiceUnavailable
	}
	return a.status == http.StatusServiceUnavailable
}

// direct is a client that ignores any HTTP proxy, and leaves no connection open.
var direct = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 10 * time.Second}

func send(ctx context.Context, method, url string, header http.Header, body []byte) (answer, error) {
	req, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return answer{}, err
	}
	maps.Copy(req.Header, header)
	resp, err := direct.Do(req)
	if err != nil {
		return answer{}, err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(io.LimitReader(resp.Body, longestBody))
	return answer{resp.StatusCode, resp.Header, text}, err
}
