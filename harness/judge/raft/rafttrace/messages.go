package rafttrace

import (
	"cmp"
	"slices"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/history"
)

// BreachIndexes returns the indexes of two events: the message that broke a rule of figure 2, and the event
// that names the rule.
func BreachIndexes(events []history.Event) (message, rule int, found bool) {
	rule = slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Broken && e.Node == raftwatch.Checker })
	for message = rule - 1; message >= 0; message-- {
		if events[message].Kind == history.Message {
			return message, rule, true
		}
	}
	return 0, 0, false
}

// exchange is a request and its reply, which is zero if there is none.
type exchange struct{ request, reply history.Event }

func (x exchange) hasReply() bool { return x.reply.Kind != "" }

// pairExchanges pairs each reply with its request. A request counts as having arrived just before its
// reply is recorded. last is the index of the exchange that holds the last message of all.
func pairExchanges(events []history.Event) (all []exchange, last int) {
	waiting := map[[2]string][]int{} // for each link, the requests that have yet to get their reply
	for _, e := range events {
		if e.Kind != history.Message {
			continue
		}
		back := [2]string{e.To, e.Node}
		k := slices.IndexFunc(waiting[back], func(i int) bool { return all[i].request.Until <= e.At })
		if k >= 0 && raftwatch.IsReply(e) {
			last = waiting[back][k]
			all[last].reply = e
			waiting[back] = slices.Delete(waiting[back], k, k+1)
			continue
		}

		last = len(all)
		all = append(all, exchange{request: e})
		if there := [2]string{e.Node, e.To}; e.Until > 0 {
			waiting[there] = append(waiting[there], last)
		}
	}
	return all, last
}

// messageLines returns a line for each exchange. If a node has broken a rule with the last message,
// only its own exchanges count.
func messageLines(events []history.Event, until int64, nodeAtFault string) (lines []line) {
	faults := slices.DeleteFunc(slices.Clone(events), history.Event.Frequent)
	exchanges, last := pairExchanges(events)
	for i, x := range exchanges {
		q := x.request
		if nodeAtFault != "" && q.Node != nodeAtFault && q.To != nodeAtFault {
			continue
		}

		answer := x.describeAnswer(faults, until)
		l := line{at: q.At, who: q.Node + " → " + q.To, text: q.Text + "  ⇒ " + answer}
		if 0 < x.reply.Until && x.reply.Until <= until {
			l.replyTime = time.Duration(x.reply.Until - q.At)
		}
		switch kind := raftwatch.Kind(q.Code); {
		case i == last && nodeAtFault != "" && !x.hasReply():
			l.brokeRule, l.text = true, q.Text
		case i == last && nodeAtFault != "":
			l.brokeRule, l.at, l.text = true, x.reply.At, q.Text+"  ⇒ "+x.replyInShort()
		case kind == raftwatch.RequestVote && x.reply.Code == raftwatch.Granted:
			l.isLandmark = nodeAtFault != ""
		case kind == raftwatch.RequestVote, kind == raftwatch.PreVote: // one election after another
			l.foldKey = l.who + q.Code + cmp.Or(x.reply.Code, answer)
		default:
			l.foldKey = l.who + q.Code + q.Term + answer
		}
		lines = append(lines, l)
	}
	return lines
}

// describeAnswer describes what the sender had heard by the end of the trace.
func (x exchange) describeAnswer(faults []history.Event, until int64) string {
	switch {
	case x.hasReply() && x.reply.Until == 0:
		return x.replyInShort() + " (lost)"
	case x.hasReply() && x.reply.Until > until:
		return x.replyInShort() + " (in flight)"
	case x.hasReply():
		return x.replyInShort()
	case x.request.Until > 0:
		return "no reply yet"
	case isBlocked(faults, x.request):
		return "lost"
	}
	return "no reply"
}

// replyInShort leaves out of a reply what its request has said already.
func (x exchange) replyInShort() string {
	if x.reply.Code == raftwatch.Failed {
		return x.reply.Text
	}
	if x.reply.Term == x.request.Term || x.reply.Term == "" {
		return replyWords[x.reply.Code]
	}
	return replyWords[x.reply.Code] + ", term " + x.reply.Term
}

var replyWords = map[string]string{
	raftwatch.Granted:    "granted",
	raftwatch.PreGranted: "granted",
	raftwatch.Denied:     "refused",
	raftwatch.Accepted:   "ack",
	raftwatch.Rejected:   "refuse",
	raftwatch.Replied:    "a reply",
}

// isBlocked reports whether a message was sent on a faulty link, or to a node that was down.
func isBlocked(faults []history.Event, m history.Event) bool {
	down := false
	for _, e := range faults {
		switch {
		case e.At > m.At:
			return down
		case e.Kind == history.Fault && e.Node == m.Node && e.To == m.To && (e.Until == 0 || e.Until > m.At):
			return true
		case e.Node == m.To && (e.Kind == history.Exit || e.Kind == history.Start):
			down = e.Kind == history.Exit
		}
	}
	return down
}
