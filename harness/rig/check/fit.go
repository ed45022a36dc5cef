package check

import (
	"slices"

	"zeyrho/harness/rig/history"
)

// fittingAnswers holds what each kind of operation can answer when it is OK.
var fittingAnswers = map[history.Kind][]history.Status{
	history.Get:    {history.Done, history.Absent},
	history.Put:    {history.Done, history.Conflict},
	history.Delete: {history.Done, history.Conflict, history.Absent},
	history.Scan:   {history.Done},
	history.Txn:    {history.Done, history.Conflict},
}

// checkAnswersFit finds an answer that is wrong whatever the store holds. The other checkers assume that
// there is none.
func checkAnswersFit(h *history.History) Finding {
	const name = finder("protocol")
	for _, op := range inCallOrder(h.Ops) {
		switch {
		case op.Outcome != history.OK:
		case !slices.Contains(fittingAnswers[op.Kind], op.Status):
			return name.violation([]int{op.ID}, "client %d was told %q at %s, which is not a valid answer to a %s", op.Client, op.Status, formatInstant(op.Return), op.Kind)
		case op.Status == history.Conflict && op.If == nil && op.Kind != history.Txn:
			return name.violation([]int{op.ID}, "%s, although the request had no condition", describeReply(op))
		}
	}
	return name.pass()
}
