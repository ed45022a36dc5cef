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

// Groups that run different releases must refuse each other's requests. They detect this as the nodes within one
// group do: the protocol version is sent as a prefix of the cluster's name. Every release, however old, refuses
// a cluster name that differs from its own.
//
// A client need not know the protocol version. Either it sends no Cluster header, or it repeats the Cluster header
// of the first response that it got.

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

// explainOtherRelease checks whether resp is a refusal from a node that runs a different release. If so, it replaces
// the error message in resp. An older release may know nothing of protocol versions, and would then wrongly
// report that the cluster name is wrong.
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
