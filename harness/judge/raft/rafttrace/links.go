package rafttrace

import (
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/history"
)

// sameFaultWindow is the time within which the harness cuts or repairs the links of one fault.
const sameFaultWindow = int64(2 * time.Millisecond)

// AlignLinkFaults gives the same instant to faults on links that began together, and likewise to those that
// ended together. On a real clock, they are recorded one after another.
func AlignLinkFaults(events []history.Event) {
	var instants []int64
	align := func(t int64) int64 {
		if i := slices.IndexFunc(instants, func(o int64) bool { return max(t-o, o-t) < sameFaultWindow }); i >= 0 {
			return instants[i]
		}
		instants = append(instants, t)
		return t
	}
	for i, e := range events {
		if e.Kind != history.Fault || e.To == "" {
			continue
		}
		events[i].At = align(e.At)
		if e.Until > 0 {
			events[i].Until = max(events[i].At, align(e.Until))
		}
	}
}

// linkLines returns a line for the links that were broken together, and one for those repaired together.
func linkLines(events []history.Event, until int64) (lines []line) {
	faults := slices.DeleteFunc(slices.Clone(events), func(e history.Event) bool { return e.Kind != history.Fault || e.To == "" })
	AlignLinkFaults(faults)

	ways := map[line][][2]string{}
	add := func(at int64, text string, e history.Event) {
		l := line{at: at, text: text, isLandmark: true}
		if ways[l] == nil {
			lines = append(lines, l)
		}
		ways[l] = append(ways[l], [2]string{e.Node, e.To})
	}
	for _, e := range faults {
		add(e.At, "⚡ "+e.Text, e)
		if 0 < e.Until && e.Until <= until {
			add(e.Until, "repaired", e)
		}
	}

	for i, l := range lines {
		lines[i].who, lines[i].text = "network", l.text+": "+FormatLinks(ways[l])
	}
	return lines
}

// FormatLinks formats links between nodes: n1 ⇄ n2 for both directions, n1 → n2 for one.
func FormatLinks(ways [][2]string) string {
	var parts []string
	for i, w := range ways {
		back := [2]string{w[1], w[0]}
		switch {
		case slices.Contains(ways[:i], back):
		case slices.Contains(ways, back):
			parts = append(parts, w[0]+" ⇄ "+w[1])
		default:
			parts = append(parts, w[0]+" → "+w[1])
		}
	}
	return strings.Join(parts, ", ")
}
