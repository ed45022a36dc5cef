package play

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/site/strip"
)

// requestsAt returns each client's latest request before the event at that index, in the order of their first.
// An answer counts as wrong once the story has objected to it, before the event at index judged.
func (r *recording) requestsAt(index, judged int) (all []strip.Request) {
	for i, e := range r.Events[:index] {
		at := slices.IndexFunc(all, func(q strip.Request) bool { return q.Client == e.Client })
		switch {
		case e.Kind == storyrun.Move && e.Client != "":
			if at < 0 {
				at, all = len(all), append(all, strip.Request{})
			}
			_, text := storyrun.SplitRequest(e.Text)
			all[at] = strip.Request{Client: e.Client, Text: shortRequest(text)}
		case e.Kind == storyrun.Answer && at >= 0 && e.Text != storyrun.NoAnswer:
			all[at].Heard, all[at].IsWrong = shortAnswer(e.Text), r.isJudgedWrong(span{i, judged})
		}
	}
	return all
}

// isJudgedWrong reports whether the story objects to the answer with which some events begin.
func (r *recording) isJudgedWrong(events span) bool {
	answer := r.Events[events.from]
	for _, e := range r.Events[events.from:events.to] {
		switch {
		case e.Client != answer.Client:
		case e.Kind == storyrun.Move:
			return false
		case e.Kind == storyrun.Wrong:
			return true
		}
	}
	return false
}

var (
	atNode   = regexp.MustCompile(` at (n\d+)( \S+=\S+)*$`)
	position = regexp.MustCompile(`, (at|as of) \d+@.*`)
)

// shortRequest sets a request's node apart, and leaves out its options.
func shortRequest(text string) string { return atNode.ReplaceAllString(text, ", at $1") }

// shortAnswer leaves out a position, which the logs show, and a long explanation.
func shortAnswer(text string) string {
	const room = 24
	if text = position.ReplaceAllString(text, ""); len(text) > room {
		return storyrun.Gist(text)
	}
	return text
}

// judgement is a story's verdict on one answer.
type judgement struct {
	storyrun.Event
	request string
}

func (r *recording) judgements() (all []judgement) {
	requests := map[string]string{}
	for _, e := range r.Events {
		switch e.Kind {
		case storyrun.Move:
			_, requests[e.Client] = storyrun.SplitRequest(e.Text)
		case storyrun.Right, storyrun.Wrong:
			all = append(all, judgement{e, shortRequest(requests[e.Client])})
		}
	}
	return all
}

func (j judgement) String() string {
	sign := "✓"
	if j.Kind == storyrun.Wrong {
		sign = "✗"
	}
	return strings.ReplaceAll(fmt.Sprintf("%s %s asks `%s` and hears `%s`", sign, j.Client, j.request, shortAnswer(j.Heard)), "|", `\|`)
}

// endings returns a table's row for each wrong answer of the run without the rule, with the answer that the rule gives.
func endings(without, with *recording) (rows []string, err error) {
	right := with.judgements()
	for i, wrong := range without.judgements() {
		if wrong.Kind != storyrun.Wrong {
			continue
		}
		if i >= len(right) || right[i].Client != wrong.Client || right[i].request != wrong.request {
			return nil, fmt.Errorf("only the run without the rule judges this answer: %s", wrong)
		}
		rows = append(rows, fmt.Sprintf("| %s | %s |", wrong, right[i]))
	}
	return rows, nil
}
