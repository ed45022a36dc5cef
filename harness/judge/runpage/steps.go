package runpage

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// This file picks the steps of a run that can be told one by one. A step is a message, or a note about
// whoever its Node names. sequence.go draws them.

// fewOps is the most operations that are told one by one.
const fewOps = 20

// pickSteps returns the steps of a reader's run, in order. It returns nil for a run under load.
func (m *model) pickSteps() []history.Event {
	switch events := m.events; {
	case slices.ContainsFunc(events, isNarrative):
		return scriptSteps(events)
	case has(events, history.Message) && !has(events, history.Start): // the judge has played the other nodes
		return conversationSteps(events)
	case len(m.ops) <= fewOps && !has(events, history.Fault):
		return requestSteps(m.ops, m.nodes)
	}
	return nil
}

// predatesNarrative reports whether f has not decided, and blames an operation from before a script's narrative. A script
// that looks for a shorter narrative starts again and again, so f is then about another attempt.
func (m *model) predatesNarrative(f check.Finding) bool {
	if m.verdict == nil || m.verdict.restsOn(f) || len(m.steps) == 0 || !isNarrative(m.steps[0]) {
		return false
	}
	return slices.ContainsFunc(m.ops, func(op history.Op) bool { return op.Call < m.steps[0].At && slices.Contains(f.Ops, op.ID) })
}

func isNarrative(e history.Event) bool { return e.Code == cause.Narrative }

// hasFailed reports whether a step is the request that a script has failed on.
func (m *model) hasFailed(step history.Event) bool {
	return m.failed != nil && isNarrative(step) && step.At == m.failed.At && step.Text == m.failed.Text
}

// failedLine returns the event that points to the request that a script has failed on, or nil.
func failedLine(events []history.Event) *history.Event {
	if i := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == cause.FailedLine }); i >= 0 {
		return &events[i]
	}
	return nil
}

func has(events []history.Event, kind string) bool {
	return slices.ContainsFunc(events, func(e history.Event) bool { return e.Kind == kind })
}

// scriptSteps returns a script's narrative, and the elections in between.
func scriptSteps(events []history.Event) (steps []history.Event) {
	length := 0 // up to the narrative's last line
	for _, e := range events {
		switch {
		case isNarrative(e):
			steps = append(steps, e)
			length = len(steps)
		case e.Kind == history.Position && e.Role == "leader" && length > 0:
			steps = append(steps, history.Event{At: e.At, Kind: history.Note, Node: e.Node, Text: "leads term " + e.Term})
		}
	}
	return steps[:length]
}

// conversationSteps returns what a node and the judge have said to each other.
func conversationSteps(events []history.Event) (steps []history.Event) {
	for _, e := range events {
		if e.Kind == history.Message && e.Until == 0 {
			e.Text += " (the judge drops it)"
		}
		isRemark := e.Kind == history.Note && e.Code == "" // the verdict tells what a power failure has cost
		if e.Kind == history.Message || e.Kind == history.Fault || isRemark {
			steps = append(steps, e)
		}
	}
	same := func(a, b history.Event) bool { return a.Node == b.Node && a.To == b.To && a.Text == b.Text }
	return describe.FoldRepeats(steps, same, func(first history.Event, text string) history.Event {
		return history.Event{At: first.At, Kind: history.Note, Text: text}
	})
}

// requestSteps returns a step for each operation. Any of nodes may have got it.
func requestSteps(ops []history.Op, nodes []string) (steps []history.Event) {
	for _, op := range ops {
		steps = append(steps, history.Event{
			Kind: history.Message, At: op.Call, Until: told(op),
			Node: fmt.Sprint("client ", op.Client), To: strings.Join(nodes, ", "), Text: opInWords(op),
		})
	}
	return steps
}
