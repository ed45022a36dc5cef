package rafttrace

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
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
	heartbeats    int // among those sent
	terms         []int
}

// Tally counts the requests and replies between each pair of nodes. It covers the time from the last fault or start
// before the first violation up to that violation, or to the end. Unlike Lines, it shows what never happened.
func Tally(h history.History) []string {
	events, since := lastStretch(h.Events)
	var lines []string
	for f, c := range countFlows(events) {
		sent := fmt.Sprint(c.sent, " sent")
		if f.sort == leaderMessages {
			sent += fmt.Sprintf(", %d of them heartbeats", c.heartbeats)
		}
		lines = append(lines, fmt.Sprintf("  %s → %s  %s%s: %s ⇒ %d yes, %d no", f.from, f.to, f.sort, describeTerms(c.terms), sent, c.yes, c.no))
	}
	slices.Sort(lines)

	heading := fmt.Sprintf("Since the last fault or start (%.3f s), the judge saw ", time.Duration(since).Seconds())
	if lines == nil {
		return []string{heading + "no Raft request."}
	}
	return append([]string{heading + "these requests:"}, lines...)
}

// SplitVotes counts the terms with an election in the time that Tally covers, and those with several candidates.
func SplitVotes(h history.History) (split, all int) {
	events, _ := lastStretch(h.Events)
	candidates := map[string][]string{} // for each term
	for _, e := range events {
		if e.Code == string(raftwatch.RequestVote) && !slices.Contains(candidates[e.Term], e.Node) {
			candidates[e.Term] = append(candidates[e.Term], e.Node)
		}
	}
	for _, nodes := range candidates {
		if len(nodes) > 1 {
			split++
		}
	}
	return split, len(candidates)
}

// maxRefusals is how many different errors are quoted. Their bodies may hold a number that changes.
const maxRefusals = 3

// Refusals returns a heading and a line for each of the first errors with which a node has answered another, or nil.
func Refusals(h history.History) (lines []string) {
	type answer struct{ node, text string }
	var inOrder []answer
	counts := map[answer]int{}
	for _, e := range h.Events {
		if e.Kind == cause.UnreadRefusal {
			lines = append(lines, fmt.Sprintf("  %s answered %s", e.Node, e.Text))
		}
		if e.Kind != history.Message || e.Code != raftwatch.Failed {
			continue
		}
		a := answer{e.Node, e.Text}
		if counts[a] == 0 {
			inOrder = append(inOrder, a)
		}
		counts[a]++
	}
	for _, a := range inOrder[:min(len(inOrder), maxRefusals)] {
		lines = append(lines, fmt.Sprintf("  %s answered %s with %s", a.node, describe.Plural(counts[a], "message"), a.text))
	}
	if lines == nil {
		return nil
	}
	return append([]string{"Your nodes answered each other with errors:"}, lines...)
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
			if e.Code == raftwatch.Heartbeat {
				c.heartbeats++
			}
			if term, err := strconv.Atoi(e.Term); err == nil {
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
