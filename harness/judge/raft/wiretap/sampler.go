package wiretap

import (
	"context"
	"net/http"

	"zeyrho/harness/judge/raft/mapping"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/history"
)

// Sampler is a network that collects every POST between the nodes, whatever its path. It checks no rule.
type Sampler struct {
	*Network
	*mapping.Samples
}

// NewSampler returns a sampler without links. Its listeners and connections are closed when ctx ends.
func NewSampler(ctx context.Context) Sampler {
	unused := raftwatch.NewWatch(history.NewRecorder(history.Header{}), 0)
	n := New(ctx, unused, &Dialect{anyPath: true})
	n.samples = new(mapping.Samples)
	return Sampler{n, n.samples}
}

// HeardForeignProtocol reports whether the nodes speak something other than HTTP.
func (s Sampler) HeardForeignProtocol() bool { return s.dialect.IsForeign() || s.Err() != nil }

// sample keeps a request and its response, if the network is a Sampler's.
func (r *relay) sample(q request, answer response, err error) {
	if r.samples == nil || q.Method != http.MethodPost || clientRequestStart.Match(q.raw) {
		return
	}
	e := mapping.Exchange{From: r.from, Path: q.URL.Path, Request: q.body}
	if err == nil && answer.isSuccess() {
		e.Reply = answer.body
	}
	r.samples.Add(e)
}
