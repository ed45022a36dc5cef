package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/site/svg"
)

// bar is one person's operation on a key that holds 40 at first. Times are pixels from the left.
type bar struct {
	who      string
	kind     history.Kind
	value    string // the value written or read: 40 or 39
	from, to int64
	unknown  bool  // if the client gave up at to, without an answer
	point    int64 // the linearization point; 0 if none is drawn
}

// bars is a small history with the verdict that chapter 02 gives on it.
type bars struct {
	title   string
	verdict check.Verdict
	ops     []bar
}

// histories holds the pictures of bars, by name.
var histories = map[string]bars{
	"02-points":           barsWithPoints(),
	"02-history-1":        overlappingReads(),
	"02-history-1-solved": overlappingReadsSolved(),
	"02-history-2":        newThenOld(),
	"02-history-3":        unansweredWrite(),
}

func barsWithPoints() bars {
	return bars{"Three operations, each with its instant", check.Pass, []bar{
		{who: "Alice", kind: history.Put, value: "39", from: 60, to: 230, point: 190},
		{who: "Bob", kind: history.Get, value: "40", from: 90, to: 160, point: 130},
		{who: "Carol", kind: history.Get, value: "39", from: 255, to: 345, point: 300},
	}}
}

func overlappingReads() bars {
	return bars{"History 1", check.Pass, []bar{
		{who: "Alice", kind: history.Put, value: "39", from: 60, to: 345},
		{who: "Bob", kind: history.Get, value: "39", from: 90, to: 260},
		{who: "Carol", kind: history.Get, value: "40", from: 150, to: 320},
	}}
}

func overlappingReadsSolved() bars {
	b := overlappingReads()
	b.title = "History 1, with instants that explain it"
	b.ops[0].point, b.ops[1].point, b.ops[2].point = 205, 238, 172
	return b
}

func newThenOld() bars {
	return bars{"History 2", check.Violation, []bar{
		{who: "Alice", kind: history.Put, value: "39", from: 60, to: 345},
		{who: "Bob", kind: history.Get, value: "39", from: 90, to: 190},
		{who: "Carol", kind: history.Get, value: "40", from: 220, to: 320},
	}}
}

func unansweredWrite() bars {
	return bars{"History 3", check.Pass, []bar{
		{who: "Alice", kind: history.Put, value: "39", from: 60, to: 140, unknown: true},
		{who: "Bob", kind: history.Get, value: "40", from: 160, to: 240},
		{who: "Carol", kind: history.Get, value: "39", from: 265, to: 345},
	}}
}

// judgeBars returns the linearizability checker's verdict on ops.
func judgeBars(ops []bar) check.Verdict {
	versions := map[string]uint64{"40": 1, "39": 2}
	first := bar{kind: history.Put, value: "40", from: 1, to: 2}
	var h history.History
	for i, b := range append([]bar{first}, ops...) {
		op := history.Op{ID: i, Client: i, Kind: b.kind, Key: "seats", Value: b.value, Call: b.from, Return: b.to, Outcome: history.Unknown}
		if !b.unknown {
			op.Outcome, op.Status, op.Version = history.OK, history.Done, versions[b.value]
		}
		h.Ops = append(h.Ops, op)
	}
	return check.Linearizable(time.Minute)(&h).Verdict
}

// verify returns an error unless the checker agrees with the verdict and with the points.
func (b bars) verify() error {
	if got := judgeBars(b.ops); got != b.verdict {
		return fmt.Errorf("%s: the checker says %s, not %s", b.title, got, b.verdict)
	}
	shrunk := slices.Clone(b.ops)
	for i, op := range b.ops {
		if op.point == 0 {
			continue
		}
		if op.point < op.from || op.point > op.to {
			return fmt.Errorf("%s: %s's point lies outside its bar", b.title, op.who)
		}
		shrunk[i].from, shrunk[i].to = op.point, op.point+1
	}
	if judgeBars(shrunk) != b.verdict {
		return fmt.Errorf("%s: the points do not explain the answers", b.title)
	}
	return nil
}

const barsStyle = `
text, circle { fill: var(--ink); }
.note { fill: var(--note); }
path { fill: none; stroke: var(--note); }
rect { fill-opacity: 0.25; stroke-width: 1.5; }
.put { fill: var(--two); stroke: var(--two); }
.get { fill: var(--one); stroke: var(--one); }
`

const barsHead = `<text x="10" y="20" font-weight="600">%s</text>
<path d="M60 174H345m-7 -4l7 4l-7 4"/>
<text class="note" x="60" y="191">seats is 40 at first</text>
<text class="note" x="345" y="191" text-anchor="end">time</text>
`

// draw writes the picture, unless the checker disagrees with it.
func (b bars) draw(w io.Writer) error {
	if err := b.verify(); err != nil {
		return err
	}
	var s strings.Builder
	fmt.Fprintf(&s, barsHead, b.title)
	for i, op := range b.ops {
		op.draw(&s, 52+46*i)
	}
	if b.ops[0].point == 0 { // the points are the reader's to place
		described, err := b.forDots()
		if err != nil {
			return err
		}
		fmt.Fprintf(&s, "<metadata>%s</metadata>\n", described)
	}
	_, err := io.WriteString(w, svg.File(360, 200, b.title, barsStyle, s.String()))
	return err
}

func (b bar) label() string {
	switch {
	case b.unknown:
		return "put " + b.value + ": no answer, gives up"
	case b.kind == history.Put:
		return "put " + b.value + ": ok"
	}
	return "get: " + b.value
}

func (b bar) draw(s *strings.Builder, y int) {
	fmt.Fprintf(s, `<text x="10" y="%d">%s</text>`+"\n", y+12, b.who)
	fmt.Fprintf(s, `<text x="%d" y="%d">%s</text>`+"\n", b.from, y-6, b.label())
	fmt.Fprintf(s, `<rect class="%s" x="%d" y="%d" width="%d" height="14" rx="2"/>`+"\n", b.kind, b.from, y, b.to-b.from)
	if b.point != 0 {
		fmt.Fprintf(s, `<path d="M%d %dV174" stroke-dasharray="2 3"/>`+"\n", b.point, y+7)
		fmt.Fprintf(s, `<circle cx="%d" cy="%d" r="5"/>`+"\n", b.point, y+7)
	}
}
