//go:build !js

package addressbook

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"zeyrho/steps/03-server/server"
	"zeyrho/steps/05-replication/transport"
)

// Groups of different releases refuse each other, as nodes do and by the same means: the protocol's
// number goes in front of the cluster's name, which every release compares.
//
// A client need not know the number. It either names no cluster, or repeats what the first node told it.

// warnEvery is the least time between two warnings about another release.
const warnEvery = time.Minute

// stamped returns the value of clusterHeader for a cluster: PROTOCOL:NAME. No escaped name has a colon.
func stamped(cluster string) string { return transport.Protocol + ":" + url.QueryEscape(cluster) }

// unstamped returns the escaped name in a value of clusterHeader.
func unstamped(value string) string { return value[strings.LastIndex(value, ":")+1:] }

// isOtherRelease reports whether two values of clusterHeader differ only in their protocols.
func isOtherRelease(own, other string) bool {
	return own != other && unstamped(own) == unstamped(other)
}

// OnOtherRelease makes b call warn when it meets a group of another release, but not for every request.
// It must be called before b is used.
func (b *Book) OnOtherRelease(warn func(string)) { b.warn = warn }

// refuseOtherRelease returns the refusal of a request between releases that was sent to the node at address.
func (b *Book) refuseOtherRelease(address string) *server.Problem {
	const why = "the node at %s and a group or shell that called it run different releases: " + transport.UpgradeAdvice
	p := server.NewProblem(http.StatusServiceUnavailable, codeOtherCluster, why, address)

	b.mu.Lock()
	defer b.mu.Unlock()
	if b.warn != nil && time.Since(b.warned) >= warnEvery {
		b.warned = time.Now()
		b.warn(p.Detail)
	}
	return p
}

// explainOtherRelease replaces the reason in resp, if a node of another release has refused r. That node
// may know nothing of protocols, and blame the cluster's name.
func (b *Book) explainOtherRelease(r *http.Request, resp *http.Response) {
	refused := resp.StatusCode == http.StatusServiceUnavailable
	if !refused || !isOtherRelease(r.Header.Get(clusterHeader), resp.Header.Get(clusterHeader)) {
		return
	}

	text, _ := json.Marshal(b.refuseOtherRelease(r.URL.Host)) // numbers and strings can always be encoded
	resp.Body.Close()
	resp.Body = io.NopCloser(bytes.NewReader(text))
	resp.ContentLength = int64(len(text))
	resp.Header.Del("Content-Length")
}
