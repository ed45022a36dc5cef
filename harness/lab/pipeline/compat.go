// Package pipeline only forwards to steps/07-failover/pipeline, the client whose requests share messages.
package pipeline

import (
	"net/http"

	"zeyrho/steps/07-failover/pipeline"
)

// Pipeline is [pipeline.Pipeline].
type Pipeline = pipeline.Pipeline

// ErrClosed is [pipeline.ErrClosed].
var ErrClosed = pipeline.ErrClosed

// New is [pipeline.New].
func New() *Pipeline { return pipeline.New() }

// Handler is [pipeline.Handler].
func Handler(inner http.Handler) http.Handler { return pipeline.Handler(inner) }

// Takes is [pipeline.Takes].
func Takes(r *http.Request) bool { return pipeline.Takes(r) }
