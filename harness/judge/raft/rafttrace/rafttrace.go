// Package rafttrace shows the last Raft messages before a violation.
//
// It needs only a history, in which a raftwatch.Watch has recorded the messages.
package rafttrace

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"zeyrho/harness/rig/history"
)

// Options say what a trace shows.
type Options struct {
	Until            int64 // the instant of the violation; 0 means the end. A broken rule comes before either.
	ShowPrints       bool  // also show what the nodes printed
	ShowAllLandmarks bool  // show every fault, election and print, however many there are
}

const (
	maxLines    = 12 // lines in a trace
	recentLines = 6  // how many of the very last lines are shown, whatever they are

	lateReply = 100 * time.Millisecond // a reply that takes at least this long is late
)

// line is one line of a trace.
type line struct {
	at          int64
	who, text   string
	isLandmark  bool          // a fault, a restart or an election: it explains what comes long after it
	isPrint     bool          // a node has printed it
	replyTime   time.Duration // how long its reply took to arrive
	foldKey     string        // lines with the same like are folded into the last of them; "" means never
	foldedCount int           // how many earlier lines are folded into it
	brokeRule   bool          // it is the message that broke a rule
}

// EndOf returns when the last of the operations with these IDs ended, or 0 if there are none.
func EndOf(h history.History, ids []int) (end int64) {
	for _, op := range h.Ops {
		if slices.Contains(ids, op.ID) {
			end = max(end, op.Call, op.Return)
		}
	}
	return end
}

// Lines returns the last few messages that matter, each with its reply, and the elections and faults
// in between. If a rule was broken, they are the messages of the node at fault, and the last one broke
// the rule. Lines returns nil if h has no messages, unless the whole is asked for.
func Lines(h history.History, o Options) []string {
	events, until, nodeAtFault := h.Events, o.Until, ""
	if until == 0 {
		until = math.MaxInt64
	}
	message, rule, broken := BreachIndexes(events)
	if broken {
		events, until, nodeAtFault = events[:message+1], events[message].At, events[rule].To
	}
	events = slices.DeleteFunc(slices.Clone(events), func(e history.Event) bool { return e.At > until })

	messages := messageLines(events, until, nodeAtFault)
	if len(messages) == 0 && !o.ShowAllLandmarks {
		return nil
	}
	all := append(otherLines(events, until, o.ShowPrints), messages...)
	slices.SortStableFunc(all, sortByTime)
	if o.ShowAllLandmarks {
		return formatLines(chooseLinesForWhole(dropRepeats(all)))
	}
	return formatLines(chooseLines(dropRepeats(all)))
}

// sortByTime sorts by time, except that the message that broke a rule is last.
func sortByTime(a, b line) int {
	switch {
	case a.brokeRule:
		return 1
	case b.brokeRule:
		return -1
	}
	return cmp.Compare(a.at, b.at)
}

// otherLines returns the lines for everything but messages.
func otherLines(events []history.Event, until int64, prints bool) (lines []line) {
	ended := map[string]bool{} // a node's first start is not news
	var fault history.Event    // the latest fault of a node
	for _, e := range events {
		switch {
		case e.Kind == history.Leads:
			text := "leads"
			if e.Term != "" {
				text += " term " + e.Term
			}
			lines = append(lines, line{at: e.At, who: e.Node, text: text, isLandmark: true})
		case e.Kind == history.Fault && e.To == "":
			fault = e
			lines = append(lines, line{at: e.At, who: e.Node, text: "⚡ " + e.Text, isLandmark: true})
		case e.Kind == history.Exit && e.Node == fault.Node && e.At == fault.At: // the fault says it all
			ended[e.Node] = true
		case e.Kind == history.Exit, e.Kind == history.Start && ended[e.Node]:
			ended[e.Node] = true
			lines = append(lines, line{at: e.At, who: e.Node, text: e.Text, isLandmark: true})
		case e.Kind == history.Print && prints:
			lines = append(lines, line{at: e.At, who: e.Node, text: "prints: " + e.Text, isPrint: true})
		}
	}
	return append(lines, linkLines(events, until)...)
}

// dropRepeats keeps only the last of the lines that are alike, between two landmarks.
func dropRepeats(all []line) (kept []line) {
	last := map[string]int{} // for each like, an index into kept
	for _, l := range slices.Backward(all) {
		if i, seen := last[l.foldKey]; seen && l.foldKey != "" {
			kept[i].foldedCount++
			continue
		}
		if l.isLandmark {
			clear(last)
		}
		last[l.foldKey] = len(kept)
		kept = append(kept, l)
	}
	slices.Reverse(kept)
	return kept
}

// chooseLines returns the very last lines and the latest landmarks. Other lines fill what room is left.
func chooseLines(all []line) (chosen []line) {
	for _, l := range all {
		chosen = append(chosen, l)
		if len(chosen) > maxLines { // the oldest line goes, and a landmark only if there is no other
			older := chosen[:len(chosen)-recentLines]
			i := max(0, slices.IndexFunc(older, func(l line) bool { return !l.isLandmark }))
			chosen = slices.Delete(chosen, i, i+1)
		}
	}
	return chosen
}

// chooseLinesForWhole returns all landmarks and prints, and the last few other lines. It says which replies were late.
func chooseLinesForWhole(all []line) (chosen []line) {
	room := recentLines
	for _, l := range slices.Backward(all) {
		if l.replyTime >= lateReply {
			l.text += fmt.Sprintf(" (%.1f s later)", l.replyTime.Seconds())
		}
		switch {
		case l.isLandmark, l.isPrint:
			chosen = append(chosen, l)
		case room > 0:
			chosen = append(chosen, l)
			room--
		}
	}
	slices.Reverse(chosen)
	return chosen
}

func formatLines(lines []line) (texts []string) {
	for _, l := range lines {
		mark := " "
		if l.brokeRule {
			mark = "✗"
		}
		text := fmt.Sprintf("%s %6.3f s  %-7s  %s", mark, time.Duration(l.at).Seconds(), l.who, l.text)
		if l.foldedCount > 0 {
			text += fmt.Sprintf("  (×%d)", l.foldedCount+1)
		}
		texts = append(texts, text)
	}
	return texts
}
