//go:build !js

package envelope

import (
	"cmp"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"net/url"
	"sync/atomic"

	"zeyrho/steps/07-failover/reads"
)

// Wrap returns a transport that sends the Envelope in a request's context as HTTP headers, and updates that
// Envelope from the response's headers. A request without an Envelope is sent unchanged.
func Wrap(t http.RoundTripper) http.RoundTripper { return transport{t} }

type transport struct{ http.RoundTripper }

// CloseIdleConnections closes the idle connections of the wrapped transport. An http.Client calls this method.
func (t transport) CloseIdleConnections() {
	(&http.Client{Transport: t.RoundTripper}).CloseIdleConnections()
}

// RoundTrip implements http.RoundTripper.
func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	e := Of(r.Context())
	if e == nil {
		return t.RoundTripper.RoundTrip(r)
	}

	r = r.Clone(r.Context())
	r.Header.Set(GroupHeader, url.QueryEscape(e.Group))
	if query := r.URL.Query(); WantsLatest(r.Context()) && query.Has("read") { // force a linearizable read, because a lagging follower may answer a weaker read with stale data
		query.Set("read", string(reads.Linearizable))
		query.Del("seen")
		r.URL.RawQuery = query.Encode()
	}

	resp, waiting, err := t.roundTripWaiting(r)
	e.Waiting = cmp.Or(waiting, e.Waiting)
	if err != nil {
		return resp, err
	}
	if resp.StatusCode != http.StatusTemporaryRedirect && resp.StatusCode != http.StatusServiceUnavailable {
		e.Waiting = ""
	}
	e.Misdirected = resp.StatusCode == http.StatusMisdirectedRequest
	e.Share = resp.Header.Get(ShareHeader)
	return resp, nil
}

// roundTripWaiting sends r after adding the WaitingHeader to it. Besides the response, it returns the server's
// description of the lock that blocked the request, or "" if there was none.
func (t transport) roundTripWaiting(r *http.Request) (resp *http.Response, waiting string, err error) {
	var said atomic.Value // the lock's description; atomic, because the transport calls Got1xxResponse from another goroutine
	trace := &httptrace.ClientTrace{Got1xxResponse: func(_ int, header textproto.MIMEHeader) error {
		text, _ := url.QueryUnescape(header.Get(WaitingHeader)) // a malformed header counts as empty
		said.Store(text)
		return nil
	}}
	r.Header.Set(WaitingHeader, "?")
	resp, err = t.RoundTripper.RoundTrip(r.WithContext(httptrace.WithClientTrace(r.Context(), trace)))
	waiting, _ = said.Load().(string)
	return resp, waiting, err
}
