package main

import (
	"encoding/json"

	"zeyrho/harness/rig/check"
)

// The time axis of a picture of bars, and the distance between two places for a reader's dot.
const (
	axisFrom = 60
	axisTo   = 345
	dotStep  = 5
)

// latest returns the last moment at which the operation can take effect.
func (b bar) latest() int64 {
	if b.unknown {
		return axisTo
	}
	return b.to
}

// forDots describes the history in JSON. docs/assets/dots.js explains the fields.
func (b bars) forDots() ([]byte, error) {
	var described []map[string]any
	for _, op := range b.ops {
		described = append(described, map[string]any{
			"who": op.who, "kind": op.kind, "value": op.value, "label": op.label(),
			"from": op.from, "to": op.to, "latest": op.latest(),
		})
	}
	return json.Marshal(map[string]any{
		"initial": "40", "from": axisFrom, "to": axisTo, "step": dotStep,
		"linearizable": b.verdict == check.Pass, "bars": described,
	})
}
