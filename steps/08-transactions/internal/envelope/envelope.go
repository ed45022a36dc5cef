// Package envelope carries the group-related headers of a request and its response. A kv.Store has no
// parameter for them, so they travel in the context, between package partition and the HTTP transport. This
// package also defines the routes that a group and its clients must agree on.
package envelope

import "context"

// The HTTP headers that clients and groups exchange.
const (
	GroupHeader = "Group" // the group that a request is meant for, URL-escaped
	ShareHeader = "Share" // the key range of the group that returns a page of a scan: from=KEY&next=GROUP&to=KEY

	// WaitingHeader, in a request, asks the server for an interim response (HTTP 102) if the request is
	// blocked by a lock. In that response, the header describes the lock. Without it, a client that times out
	// would never learn why.
	WaitingHeader = "Waiting"
)

// The paths at which a group serves its rebalance.Report.
const (
	PathShardMap = "/layout"         // a group that has no shard map fetches one before it answers
	PathStored   = "/layout/stored"  // only what the group's log already holds, which may be no shard map
	PathTransit  = "/layout/transit" // the report includes the keys that are being moved
	PathAside    = "/layout/aside"   // the report includes the quarantined keys; ?skip=N leaves out the first N
)

// RejoinRequest is the body of POST /rejoin.
type RejoinRequest struct {
	Group string `json:"group"`
}

// Envelope holds the group-related headers of one request and of its latest response. Retries share the envelope.
type Envelope struct {
	Group string // the group that the request is meant for

	Misdirected bool   // whether the last response was 421, with the code other-group
	Share       string // the last answer's ShareHeader
	Waiting     string // the last WaitingHeader, unescaped; "" once a final answer has come
}

type key struct{}

// With returns a context whose request is meant for group, and its envelope.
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

// WantsLatest reports whether ctx comes from Latest.
func WantsLatest(ctx context.Context) bool { return ctx.Value(latestKey{}) != nil }
