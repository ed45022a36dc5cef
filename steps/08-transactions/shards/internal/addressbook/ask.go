//go:build !js

package addressbook

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"syscall"
	"time"

	"zeyrho/steps/08-transactions/shards/rebalance"
)

const (
	// reportLasts is how long a Book is content with what the nodes last said.
	reportLasts = 100 * time.Millisecond
	// reportTimeout is how long it waits for a node's report.
	reportTimeout = time.Second
	// maxReport is the most bytes of a report that it reads.
	maxReport = 4 << 20
)

// Nodes lists the nodes of a group, each as HOST:PORT. It does not wait, but it has the nodes asked
// again, so a later call may know better.
func (b *Book) Nodes(group string) []string {
	select {
	case b.asking <- struct{}{}:
		go func() {
			b.askAll(context.Background())
			<-b.asking
		}()
	default:
	}
	return b.known()[group]
}

// States returns the states that the groups have just reported. A follower's word counts only if its
// leader has not answered: it may still be in a store that its group has left.
func (b *Book) States(ctx context.Context) []rebalance.State {
	b.refresh(ctx)
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.states
}

// Living returns a node of the group that has just answered, or "".
func (b *Book) Living(ctx context.Context, group string) string {
	b.refresh(ctx)
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.alive[group]
}

// refresh returns when the book is up to date, or ctx has ended.
func (b *Book) refresh(ctx context.Context) {
	select {
	case b.asking <- struct{}{}:
		b.askAll(ctx)
		<-b.asking
	case <-ctx.Done():
	}
}

// askAll asks all the nodes at once, unless that has just been done. It stops waiting when every
// group's leader has answered. The caller must hold the token of b.asking.
func (b *Book) askAll(ctx context.Context) {
	if !b.hasGrown() && time.Since(b.asked) < reportLasts {
		return
	}
	limited, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()

	unheard := b.known()
	nodes := slices.Concat(slices.Collect(maps.Values(unheard))...)
	delete(unheard, "") // see Enter
	asker := b.introduction()
	answers := make(chan report, len(nodes))
	for _, at := range nodes {
		go func() { answers <- b.askNode(limited, at, asker) }()
	}

	var reports []report
	for len(reports) < len(nodes) && len(unheard) > 0 {
		r := <-answers
		reports = append(reports, r)
		if r.Leads {
			delete(unheard, r.Group)
		}
	}
	if ctx.Err() == nil { // otherwise silence says nothing about the nodes
		b.asked = time.Now()
		b.learn(reports)
		b.learnStore(reports)
	}
}

// askNode returns the report of the node at address. It is empty if there is no proper answer,
// or if the node belongs to another cluster.
func (b *Book) askNode(ctx context.Context, address, asker string) report {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/addresses", nil)
	if err != nil {
		return report{}
	}
	req.Header.Set(askerHeader, asker)
	resp, err := b.Wrap(b.direct).RoundTrip(req)
	if err != nil {
		return report{}
	}
	defer resp.Body.Close()

	r := report{from: address}
	text, err := io.ReadAll(io.LimitReader(resp.Body, maxReport))
	if err != nil || resp.StatusCode != http.StatusOK || b.Foreign(address) || json.Unmarshal(text, &r) != nil {
		return report{}
	}
	return r
}

// Dialer makes connections, as net.Dialer's DialContext does.
type Dialer = func(ctx context.Context, network, address string) (net.Conn, error)

// UseDialer makes b connect with dial. It must be called before b has made a connection.
func (b *Book) UseDialer(dial Dialer) {
	b.connect = dial
	b.direct = &http.Transport{DialContext: dial, IdleConnTimeout: 30 * time.Second}
}

// Dial connects only to the nodes in the book.
func (b *Book) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	var urls []string
	for _, nodes := range b.known() {
		for _, at := range nodes {
			urls = append(urls, "http://"+at)
		}
	}
	if !HasNode(urls, "http://"+address) {
		return nil, fmt.Errorf("%s is not the address of any group, so it was not contacted", address)
	}
	return b.connect(ctx, network, address)
}

// Stopped reports whether every node of the group refuses connections. A node that is slow, paused
// or cut off does not.
func (b *Book) Stopped(ctx context.Context, group string) bool {
	for _, address := range b.known()[group] {
		conn, err := b.Dial(ctx, "tcp", address)
		if err == nil {
			conn.Close()
		}
		if !errors.Is(err, syscall.ECONNREFUSED) {
			return false
		}
	}
	return true
}
