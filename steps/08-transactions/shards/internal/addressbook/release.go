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

// Groups that run different releases refuse each other's requests, by the same means as the nodes of one
// group: the protocol version is prefixed to the cluster's name, and every release compares cluster names.
//
// A client need not know the protocol version. It names no cluster, or copies the header Cluster of its first response.

// warnEvery is the minimum interval between two warnings that a group runs a different release of this program.
const warnEvery = time.Minute

// clusterValue returns what the HTTP header Cluster holds for the named cluster: PROTOCOL:NAME, where PROTOCOL is
// this release's protocol version. The name is escaped, so it has no colon.
func clusterValue(cluster string) string { return transport.Protocol + ":" + url.QueryEscape(cluster) }

// nameIn returns the escaped cluster name from a Cluster header, which has the form PROTOCOL:NAME.
func nameIn(value string) string { return value[strings.LastIndex(value, ":")+1:] }

// isOtherRelease reports whether two Cluster headers name the same cluster, but different protocol versions.
func isOtherRelease(own, other string) bool {
	return own != other && nameIn(own) == nameIn(other)
}

// OnOtherRelease makes b call warn when it finds that a group runs a different release, at most once every
// warnEvery. It must be called before b is used.
func (b *Book) OnOtherRelease(warn func(string)) { b.warn = warn }

// refuseOtherRelease returns the error for a request to the node at address, when the sender and that node run
// different releases. It also logs a warning, at most once every warnEvery.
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

// explainOtherRelease replaces the error message in resp, if a node that runs another release has refused request r. An
// older release may not know about protocol versions, so its own message would wrongly blame the cluster name.
func (b *Book) explainOtherRelease(r *http.Request, resp *http.Response) {
	refused := resp.StatusCode == http.StatusServiceUnavailable
	if !refused || !isOtherRelease(r.Header.Get(clusterHeader), resp.Header.Get(clusterHeader)) {
		return
	}

	text, _ := json.Marshal(b.refuseOtherRelease(r.URL.Host)) // cannot fail: a Problem has only strings and numbers
	resp.Body.Close()
	resp.Body = io.NopCloser(bytes.NewReader(text))
	resp.ContentLength = int64(len(text))
	resp.Header.Del("Content-Length")
}
