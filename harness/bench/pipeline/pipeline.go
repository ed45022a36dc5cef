// Package pipeline only forwards to steps/07-failover/pipeline, the client whose requests share messages.
package pipeline

import "zeyrho/steps/07-failover/pipeline"

// Pipeline is [pipeline.Pipeline].
type Pipeline = pipeline.Pipeline

// New is [pipeline.New].
func New() *Pipeline { return pipeline.New() }
