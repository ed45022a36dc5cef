package trace

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/judge/raft/raftwatch"
	"zeyrho/harness/internal/text/describe"
)

// flow is one sort of request from one node to another.
type flow struct{ from, to, sort string }

const (
	voteRequests   = "vote requests"
	leaderMessages = "a leader's messages"
)

// flowCount is how many requests of a flow were sent, and how they were answered.
type flowCount struct {
	sent, yes, no int
	terms         []int
}

// Tally counts the requests and replies between each pair of nodes. It covers the time from the last fault or start
// before the first violation up to that violation, or to the end. Unlike Lines, it shows what never happened.
func Tally(h history.History) []string {
	events, since := lastStretch(h.Events)
	var lines []string
	for f, c := range countFlows(events) {
		lines = append(lines, fmt.Sprintf("  %s → %s  %s%s: %d sent ⇒ %d yes, %d no", f.from, f.to, f.sort, describeTerms(c.terms), c.sent, c.yes, c.no))
	}
	slices.Sort(lines)
	lines = append(lines, describeHTTPErrors(events)...)

	heading := fmt.Sprintf("Since the last fault or start (%.3f s), the judge saw ", time.Duration(since).Seconds())
	if lines == nil {
		return []string{heading + "no Raft request."}
	}
	return append([]string{heading + "these requests:"}, lines...)
}

// describeHTTPErrors returns a line for each node and each error that it has answered with.
func describeHTTPErrors(messages []history.Event) (lines []string) {
	type answer struct{ node, status string }
	counts := map[answer]int{}
	for _, e := range messages {
		if e.Code == raftwatch.Failed {
			counts[answer{e.Node, e.Text}]++
		}
	}
	for a, count := range counts {
		lines = append(lines, fmt.Sprintf("  %s answered %s with %s", a.node, describe.Plural(count, "request"), a.status))
	}
	slices.Sort(lines)
	return lines
}

// lastStretch returns the events that Tally covers, and when they begin.
func lastStretch(all []history.Event) (events []history.Event, since int64) {
	for _, e := range all {
		switch e.Kind {
		case history.Broken, history.Overdue:
			return events, since
		case history.Fault, history.Start:
			events, since = nil, e.At
		case history.Message:
			events = append(events, e)
		}
	}
	return events, since
}

func countFlows(messages []history.Event) map[flow]flowCount {
	counts := map[flow]flowCount{}
	for _, e := range messages {
		f, isRaft := flowOf(e)
		c := counts[f]
		switch {
		case !isRaft:
			continue
		case !raftwatch.IsReply(e):
			c.sent++
			if term, err := strconv.Atoi(e.Epoch); err == nil {
				c.terms = append(c.terms, term)
			}
		case c.yes+c.no == c.sent: // its request was sent earlier
			continue
		case e.Code == raftwatch.Granted, e.Code == raftwatch.PreGranted, e.Code == raftwatch.Accepted:
			c.yes++
		default:
			c.no++
		}
		counts[f] = c
	}
	return counts
}

// flowOf returns the flow to which a request or a reply belongs.
func flowOf(e history.Event) (f flow, isRaft bool) {
	switch e.Code {
	case string(raftwatch.RequestVote), string(raftwatch.PreVote):
		return flow{e.Node, e.To, voteRequests}, true
	case raftwatch.Granted, raftwatch.PreGranted, raftwatch.Denied:
		return flow{e.To, e.Node, voteRequests}, true
	case string(raftwatch.AppendEntries), string(raftwatch.InstallSnapshot), raftwatch.Heartbeat:
		return flow{e.Node, e.To, leaderMessages}, true
	case raftwatch.Accepted, raftwatch.Rejected:
		return flow{e.To, e.Node, leaderMessages}, true
	}
	return flow{}, false
}

func describeTerms(terms []int) string {
	if terms == nil {
		return ""
	}
	first, last := slices.Min(terms), slices.Max(terms)
	if first == last {
		return fmt.Sprint(" in term ", first)
	}
	return fmt.Sprintf(" in terms %d to %d", first, last)
}
