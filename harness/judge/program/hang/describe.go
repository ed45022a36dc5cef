package hang

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/describe"
)

const (
	maxGroups = 3 // for each state
	maxFrames = 4 // for each group
)

var headings = map[state]string{running: "Running", awaitsLock: "Waiting for a lock", elsewhere: "Not waiting for a lock"}

// group is the threads that have the same stack.
type group struct {
	thread
	count int
}

// groupThreads puts deep stacks first. A thread that holds a lock has come further than those that queue for it.
func groupThreads(threads []thread) (groups []group) {
	for _, t := range threads {
		i := slices.IndexFunc(groups, func(g group) bool { return g.state == t.state && slices.Equal(g.frames, t.frames) })
		if i < 0 {
			i, groups = len(groups), append(groups, group{thread: t})
		}
		groups[i].count++
	}
	slices.SortStableFunc(groups, func(a, b group) int {
		return cmp.Or(cmp.Compare(a.state, b.state), cmp.Compare(len(b.frames), len(a.frames)), cmp.Compare(a.count, b.count))
	})
	return groups
}

// describeStacks returns the text that ends an event, or "" if the node has printed nothing.
func (r *Report) describeStacks() string {
	switch {
	case r.threads != nil && r.cause() != cause.HungWithOneStack:
		return " This is where its threads were, innermost call first:\n\n" + strings.Join(describeThreads(r.threads), "\n") + "\nAll stacks are in " + dumpPlace
	case r.Dump != "":
		return " What it printed when it was asked for its stacks is in " + dumpPlace
	}
	return ""
}

// describeThreads returns the lines that show the most telling stacks.
func describeThreads(threads []thread) (lines []string) {
	shown, omitted := map[state]int{}, 0
	for _, g := range groupThreads(threads) {
		if shown[g.state]++; shown[g.state] > maxGroups || g.isIdleMain() && lines != nil {
			omitted += g.count
			continue
		}
		lines = append(lines, fmt.Sprintf("%s (%s):", headings[g.state], describe.Plural(g.count, "thread")))
		for i, f := range g.frames[:min(len(g.frames), maxFrames)] {
			text := fmt.Sprintf("%s:%d in %s", filepath.Base(f.file), f.line, f.function)
			if i == 0 {
				text = strings.TrimSuffix(text+": "+f.source(), ": ")
			}
			lines = append(lines, "  "+describe.Excerpt(text))
		}
	}
	if omitted > 0 {
		lines = append(lines, fmt.Sprintf("Not shown: %s.", describe.Plural(omitted, "thread")))
	}
	return lines
}

// DumpFile is the name under which the caller must keep Report.Dump, among the files of the run.
const DumpFile = "stacks.txt"

const dumpPlace = DumpFile + ", in the folder after “Files:”."

// isIdleMain reports whether t looks like a main thread that has started the server, and has nothing more to do.
func (t thread) isIdleMain() bool {
	outermost := t.frames[len(t.frames)-1].function
	return t.state == elsewhere && (outermost == "main" || outermost == "<module>") && strings.Contains(strings.ToLower(t.frames[0].function+t.frames[0].source()), "serve")
}
