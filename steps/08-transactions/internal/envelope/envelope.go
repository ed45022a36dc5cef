// Package envelope carries the group-related headers of a request and its response. A kv.Store has no
// parameter for them, so they travel in the context, between package partition and the HTTP transport.
// It also defines the routes that a group and its clients must agree on.
package envelope

import "context"

// The headers.
const (
	GroupHeader = "Group" // the group that a request is meant for, escaped as in a query
	ShareHeader = "Share" // sent with a page of a scan: from=KEY&next=GROUP&to=KEY

	// WaitingHeader in a request asks for an interim answer, 102, if a lock keeps the request waiting. In that
	// answer it says for what. A client that gives up on an attempt would otherwise never learn why.
	WaitingHeader = "Waiting"
)

// The paths at which a group serves its rebalance.Report.
const (
	PathShardMap = "/layout"         // it first gets a shard map, if it has none
	PathStored   = "/layout/stored"  // it answers with what its log holds, which may be nothing
	PathTransit  = "/layout/transit" // it adds its keys in transit
	PathAside    = "/layout/aside"   // it adds its quarantined keys; ?skip=N leaves out the first N
)

// RejoinRequest is the body of POST /rejoin.
type RejoinRequest struct {
	Group string `json:"group"`
}

// Envelope belongs to one request, including its retries.
type Envelope struct {
	Group string // the group that the request is meant for

	Misdirected bool   // whether the last answer was other-group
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

// Latest returns a context whose reads show every acknowledged write, whatever the client's level.
func Latest(ctx context.Context) context.Context { return context.WithValue(ctx, latestKey{}, true) }

// WantsLatest reports whether ctx comes from Latest.
func WantsLatest(ctx context.Context) bool { return ctx.Value(latestKey{}) != nil }
