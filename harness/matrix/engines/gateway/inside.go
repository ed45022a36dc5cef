package gateway

import (
	"errors"
	"fmt"

	"zeyrho/harness/matrix/audit"
	"zeyrho/harness/rig/history"
)

// Inside is the checker for what must hold inside a node: see package audit.
const Inside = "inside"

// inspector is a node's last module. It records the first breach of the node's invariants.
type inspector struct {
	host    *host
	auditor *audit.Auditor // the zero Auditor after a breach
}

func (*inspector) Handle(any) {}

func (i *inspector) Tick() {
	if b, ok := errors.AsType[*audit.Breach](i.auditor.Check()); ok {
		text := fmt.Sprintf("%s: %s %s", b.Invariant, i.host.name(), b.Text)
		i.host.deployment.Recorder.Event(history.Event{Kind: history.Broken, Node: Inside, Code: b.Invariant, Text: text})
		i.auditor = new(audit.Auditor)
	}
}
