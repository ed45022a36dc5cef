package testbed

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// This file chooses the lines that a narrative shows.

// ShortNarrative is how many lines a narrative may have before it is shortened.
const ShortNarrative = 20

const arrow = " ⇒ "

// answered returns l as the line of a request and its answer.
func (l Line) answered(q Request, a Answer) Line {
	l.Text = q.Text + arrow + a.String()
	l.isAsked, l.isRead, l.status = true, q.sent.Method == http.MethodGet, a.Status
	return l
}

// request returns the text of l without its answer.
func (l Line) request() string {
	text, _, _ := strings.Cut(l.Text, arrow)
	return text
}

func (l Line) isUnanswered() bool { return l.isAsked && l.status == 0 }

func (l Line) isRefusedWrite() bool {
	return !l.isRead && l.status >= http.StatusBadRequest && l.status < http.StatusInternalServerError
}

// names reports whether the request of l mentions a key.
func (l Line) names(key string) bool {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" {},", r) }
	return slices.Contains(strings.FieldsFunc(l.request(), isSeparator), key)
}

// narrativeOf returns the lines about a key or its shard, or all lines for "", in the order of their requests.
// saw is the sentence about the failure, if there is one. The caller holds s.mu.
func (s *Script) narrativeOf(saw, key string) (lines []Line) {
	for _, l := range s.narrative {
		lines = append(lines, *l)
	}
	slices.SortStableFunc(lines, func(a, b Line) int { return cmp.Compare(a.At, b.At) })
	isHidden := func(l Line) bool { return l.omitted || key != "" && !strings.HasPrefix(key, l.Topic) }

	for i, l := range slices.Backward(lines) {
		if !isHidden(l) && strings.Contains(saw, "“"+l.request()+"”") {
			lines[i].Failed = true
			markSuspects(lines[:i], l)
			markWrites(lines[:i], l, isHidden)
			markRefusal(lines[:i], l)
			break
		}
	}
	if last := len(lines) - 1; saw == "" && s.Over() && last >= 0 && lines[last].isUnanswered() { // a node has died or hangs
		markSuspects(lines[:last], lines[last])
	}
	lines = slices.DeleteFunc(lines, func(l Line) bool { return isHidden(l) && !l.Related })
	return foldRepeats(withoutIdleReads(lines))
}

// markSuspects marks the requests that looked harmless, but after which their receiver was never seen to behave.
// Before a silence, that is the last request that it answered, which may have kept a lock. Before a wrong read, it is
// the writes that it has just refused, and may have applied.
func markSuspects(earlier []Line, failed Line) {
	for i, l := range slices.Backward(earlier) {
		switch {
		case !l.isAsked || l.isUnanswered() || !slices.Contains(strings.Split(failed.To, ", "), l.To):
		case failed.isUnanswered():
			earlier[i].Related = true
			return
		case failed.isRead && l.isRefusedWrite() && strings.HasPrefix(failed.Topic, l.Topic):
			earlier[i].Related = true
		default:
			return
		}
	}
}

// markRefusal marks the last time that a failed request was refused before, if that is omitted. The store may have
// remembered the refusal.
func markRefusal(earlier []Line, failed Line) {
	for i, l := range slices.Backward(earlier) {
		if l.omitted && l.isRefusedWrite() && l.To == failed.To && l.request() == failed.request() {
			earlier[i].Related = true
			return
		}
	}
}

// markWrites marks the last writes of the key that a failed read asked for.
func markWrites(earlier []Line, failed Line, isHidden func(Line) bool) {
	if !failed.isRead {
		return
	}
	_, key, _ := strings.Cut(failed.request(), " ")
	left := 2 // the value that was due, and the one before it
	for i, l := range slices.Backward(earlier) {
		if left > 0 && l.From == failed.From && !l.isRead && !isHidden(l) && l.names(key) {
			earlier[i].Related = true
			left--
		}
	}
}

// withoutIdleReads shortens the long narrative of a failed request. Of the reads, it keeps those that ask the same, and the
// last few that were served, which may have seen the other half of a transaction.
func withoutIdleReads(lines []Line) (kept []Line) {
	failed := slices.IndexFunc(lines, func(l Line) bool { return l.Failed })
	if failed < 0 || len(lines) <= ShortNarrative {
		return lines
	}
	left := 3
	for _, l := range slices.Backward(lines) {
		switch {
		case !l.isRead, l.Related, l.request() == lines[failed].request():
			kept = append(kept, l)
		case left > 0 && (l.status == http.StatusOK || l.status == http.StatusNotFound):
			kept = append(kept, l)
			left--
		}
	}
	slices.Reverse(kept)
	return kept
}

// foldRepeats shows a few lines that keep repeating only twice, and then says that they go on.
func foldRepeats(lines []Line) (folded []Line) {
	const longest = 3 // the steps of a move
	same := func(a, b Line) bool { return a.From == b.From && a.To == b.To && a.Text == b.Text && !a.Failed }
	for len(lines) > 0 {
		shown, skipped := 1, 0
		for size := 1; size <= longest && skipped == 0; size++ {
			end := size
			for end < len(lines) && same(lines[end], lines[end-size]) {
				end++
			}
			if end >= 4*size {
				shown, skipped = 2*size, end-2*size
			}
		}
		folded = append(folded, lines[:shown]...)
		if skipped > 0 {
			folded[len(folded)-1].Text += fmt.Sprintf(", and so on for %d more lines", skipped)
		}
		lines = lines[shown+skipped:]
	}
	return folded
}
