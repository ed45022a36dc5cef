package explore

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"zeyrho/harness/rig/describe"
)

// Narrative describes a run, with one column per task and one line per event, in the order in which the
// events happened.
func (r *Run) Narrative() string {
	widths := make([]int, len(r.Tasks))
	for i, name := range r.Tasks {
		widths[i] = utf8.RuneCountInString(name)
	}
	for _, e := range r.Trace {
		widths[e.Task] = max(widths[e.Task], utf8.RuneCountInString(e.Text))
	}
	var b strings.Builder
	line := func(fill, between string, cells []string) {
		var row []string
		for i, text := range cells {
			row = append(row, text+strings.Repeat(fill, widths[i]-utf8.RuneCountInString(text)))
		}
		fmt.Fprintln(&b, strings.TrimRight(strings.Join(row, between), " "))
	}
	line(" ", " | ", r.Tasks)
	line("-", "-+-", make([]string, len(r.Tasks)))
	for _, e := range r.Trace {
		cells := make([]string, len(r.Tasks))
		cells[e.Task] = e.Text
		line(" ", " | ", cells)
	}
	if r.Err != nil {
		fmt.Fprintf(&b, "%s%v\n", describe.Conclusion, r.Err)
	}
	return b.String()
}
