// Package pipeline answers: where is the client that shares messages? In steps/07-failover/pipeline.
// This package only forwards to it.
package pipeline

import "zeyrho/steps/07-failover/pipeline"

// Pipeline is [pipeline.Pipeline].
type Pipeline = pipeline.Pipeline

// New is [pipeline.New].
func New() *Pipeline { return pipeline.New() }
