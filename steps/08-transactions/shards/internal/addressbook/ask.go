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
	// reportTTL is how long a Book uses the nodes' last reports before it polls them again.
	reportTTL = 100 * time.Millisecond
	// reportTimeout is how long a Book waits for a node's report.
	reportTimeout = time.Second
	// maxReport limits the size in bytes of a report that a Book reads.
	maxReport = 4 << 20
)

// Nodes lists the known nodes of a group, each as HOST:PORT. It does not block, but starts a poll of the nodes
// in the background, so a later call may return newer addresses.
func (b *Book) Nodes(group string) []string {
	select {
	case b.polling <- struct{}{}:
		go func() {
			b.poll(context.Background())
			<-b.polling
		}()
	default:
	}
	return b.known()[group]
}

// States polls the nodes, and returns the sharding state that each group reports. It uses a follower's report only if
// the group's leader has not answered. A follower may lag, and then its report can be out of date: it may even carry
// the store ID from before its group joined the current store.
func (b *Book) States(ctx context.Context) []rebalance.State {
	b.refresh(ctx)
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.states
}

// Living polls the nodes, and returns the address of a live node in the given group. It returns "" if no node
// of that group answered.
func (b *Book) Living(ctx context.Context, group string) string {
	b.refresh(ctx)
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.alive[group]
}

// refresh polls the nodes, after waiting for any poll that is in progress. It returns early if ctx ends.
func (b *Book) refresh(ctx context.Context) {
	select {
	case b.polling <- struct{}{}:
		b.poll(ctx)
		<-b.polling
	case <-ctx.Done():
	}
}

// poll asks all known nodes for their reports in parallel, unless the last poll is recent and no address has
// been added since. It stops waiting once every group's leader has answered. The caller must hold the
// semaphore b.polling.
func (b *Book) poll(ctx context.Context) {
	if !b.takeAdded() && time.Since(b.lastPoll) < reportTTL {
		return
	}
	limited, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()

	leaderless := b.known()
	nodes := slices.Concat(slices.Collect(maps.Values(leaderless))...)
	delete(leaderless, "") // don't wait for a leader of "": that entry is not a group, but the seed nodes, whose group is unknown (see Enter)
	asker := b.introduction()
	answers := make(chan report, len(nodes))
	for _, at := range nodes {
		go func() { answers <- b.askNode(limited, at, asker) }()
	}

	var reports []report
	for len(reports) < len(nodes) && len(leaderless) > 0 {
		r := <-answers
		reports = append(reports, r)
		if r.Leads {
			delete(leaderless, r.Group)
		}
	}
	if ctx.Err() == nil { // ignore a cancelled poll: a node that has not answered it may still be running
		b.lastPoll = time.Now()
		b.learn(reports)
		b.learnStore(reports)
	}
}

// askNode returns the report of the node at address. The report is empty if there is no valid answer, or if
// the node belongs to another cluster.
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

// UseDialer sets the function with which b opens connections. It must be called before b has made a connection.
func (b *Book) UseDialer(dial Dialer) {
	b.connect = dial
	b.direct = &http.Transport{DialContext: dial, IdleConnTimeout: 30 * time.Second}
}

// Dial connects to address, but refuses an address that is not in the book.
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

// Stopped reports whether every node of the group refuses connections. A node that is merely slow, paused or cut
// off by the network does not count as stopped.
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
