package launch

import (
	"context"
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

	"zeyrho/harness/rig/curl"
)

const (
	// electionLimit is how long the gateway looks for a node that does not answer 503.
	electionLimit = 4 * time.Second
	// answerLimit is how long it waits for a node's answer.
	answerLimit = 10 * time.Second
)

// gateway passes each request on to whichever node leads, so that a reader need not look for it.
type gateway struct {
	addr   string
	nodes  []string
	client *curl.Client
	leader atomic.Int64 // the index of the node that has answered last
}

// ownReply returns an answer of the gateway's own, for when no node has given one.
func ownReply(status int, text string) curl.Reply {
	return curl.Reply{Response: &http.Response{StatusCode: status}, Text: text + "\n"}
}

// openGateway serves until ctx ends.
func openGateway(ctx context.Context, port int, nodes []string) (*gateway, error) {
	g := &gateway{addr: loopback(port), nodes: nodes, client: curl.OneShot()}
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
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, curl.LongestAnswer))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	var header strings.Builder
	r.Header.Write(&header)
	a := g.ask(r.Context(), curl.Request{Method: r.Method, Path: r.URL.RequestURI(), Header: header.String(), Body: string(body)})
	maps.Copy(w.Header(), a.Header)
	w.WriteHeader(a.StatusCode)
	io.WriteString(w, a.Text)
}

// ask tries one node after another, as long as the request is known not to have happened.
func (g *gateway) ask(ctx context.Context, q curl.Request) curl.Reply {
	last := ownReply(http.StatusServiceUnavailable, "no node is running")
	for began := time.Now(); time.Since(began) < electionLimit && ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		first := int(g.leader.Load())
		for i := range g.nodes {
			node := (first + i) % len(g.nodes)
			reply := g.client.SendWithin(ctx, answerLimit, q, g.nodes[node])
			switch {
			case errors.Is(reply.Err, syscall.ECONNREFUSED):
			case reply.Err != nil:
				return ownReply(http.StatusBadGateway, fmt.Sprintf("n%d gave no answer, so the outcome is unknown", node+1))
			case reply.StatusOf(q) == http.StatusServiceUnavailable:
				last = reply
			default:
				g.leader.Store(int64(node))
				return reply
			}
		}
	}
	return last
}
