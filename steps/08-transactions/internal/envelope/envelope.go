// Package envelope carries the sharding headers of an HTTP request and its response. The methods of kv.Store have no
// parameter for these headers, so package partition and the HTTP transport exchange them through the context. This
// package also defines the routes that a group and its clients must agree on.
package envelope

import "context"

// The HTTP headers that clients and groups exchange.
const (
	GroupHeader = "Group" // the group that a request is meant for, URL-escaped
	ShareHeader = "Share" // in the response to a scan, the key range that the responding group owns: from=KEY&next=GROUP&to=KEY

	// WaitingHeader, in a request, asks the server for an interim response (HTTP 102) if the request is blocked by
	// a lock. In that response, the header describes the lock. Without this response, a client that times out would
	// never learn why.
	WaitingHeader = "Waiting"
)

// The URL paths at which a group reports its sharding state, such as its shard map, as a rebalance.Report.
const (
	PathShardMap = "/layout"         // the usual report; a group that has no shard map yet first obtains one and writes it to its log
	PathStored   = "/layout/stored"  // the report as stored in the group's log; unlike /layout, it does not first obtain a missing shard map
	PathTransit  = "/layout/transit" // the report includes the keys that are being moved
	PathAside    = "/layout/aside"   // the report includes the quarantined keys, which the group keeps but no longer serves; ?skip=N leaves out the first N
)

// RejoinRequest is the body of POST /rejoin. That request tells a group to catch up after it has missed moves of keys
// between groups, for example because it was restored from a backup.
type RejoinRequest struct {
	Group string `json:"group"`
}

// Envelope holds the sharding headers of one HTTP request and of its latest response. Retries share the envelope.
type Envelope struct {
	Group string // the group that the request is meant for

	Misdirected bool   // whether the last response said that another group owns the keys (HTTP 421, other-group)
	Share       string // the responding group's key range, from the last response's ShareHeader
	Waiting     string // describes the lock that blocks the request (see WaitingHeader); "" after a final response
}

type key struct{}

// With returns a context whose requests are addressed to the given group. It also returns the new Envelope in that context.
func With(ctx context.Context, group string) (context.Context, *Envelope) {
	e := &Envelope{Group: group}
	return context.WithValue(ctx, key{}, e), e
}

// Of returns the envelope in ctx, or nil.
func Of(ctx context.Context) *Envelope {
	e, _ := ctx.Value(key{}).(*Envelope)
	return e
}

type latestKey struct{}

// Latest returns a context whose reads are linearizable, whatever read level the client was configured with.
func Latest(ctx context.Context) context.Context { return context.WithValue(ctx, latestKey{}, true) }

// WantsLatest reports whether ctx asks for linearizable reads, that is, whether the function Latest created it.
func WantsLatest(ctx context.Context) bool { return ctx.Value(latestKey{}) != nil }
