// Package nodeoutput keeps what a reader's nodes print, and finds tracebacks in it.
package nodeoutput

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// maxLines is how many of a node's last lines are kept. Each is cut to the length of an excerpt.
const maxLines = 2000

// Log collects what nodes print. Of each node it keeps the last lines, and the first traceback even
// if that is older. The zero Log is empty. It is safe for concurrent use.
type Log struct {
	mu    sync.Mutex
	nodes map[string]*nodeLines
}

// nodeLines is what is kept of one node.
type nodeLines struct {
	traceback []history.Event // the first traceback among the dropped lines
	lastLines []history.Event
}

// colourEscape matches the escape sequence that sets a terminal's colours.
var colourEscape = regexp.MustCompile("\x1b\\[[0-9;]*m")

// StripColours returns text without its colours.
func StripColours(text string) string { return colourEscape.ReplaceAllString(text, "") }

// Add notes that a node has printed a line at an instant of the run. Blank lines are left out.
func (l *Log) Add(at int64, node, line string) {
	line = strings.TrimRight(StripColours(line), " \t\r")
	if line == "" {
		return
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	if l.nodes == nil {
		l.nodes = map[string]*nodeLines{}
	}
	if l.nodes[node] == nil {
		l.nodes[node] = new(nodeLines)
	}
	n := l.nodes[node]
	text := strings.Clone(describe.Excerpt(line))
	n.lastLines = append(n.lastLines, history.Event{At: at, Kind: history.Print, Node: node, Text: text})
	if len(n.lastLines) >= 2*maxLines {
		n.trim()
	}
}

// trim drops all but the last lines.
func (n *nodeLines) trim() {
	drop := len(n.lastLines) - maxLines
	if drop <= 0 {
		return
	}
	if n.traceback == nil {
		if begin, end, found := findTraceback(n.lastLines, isUnexplained); found && begin < drop {
			drop = max(drop, end)
			n.traceback = slices.Clone(n.lastLines[begin:end])
		}
	}
	n.lastLines = slices.Delete(n.lastLines, 0, drop)
}

// AddTo puts the lines among the events of h, in the order of time.
func (l *Log) AddTo(h *history.History) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.nodes) == 0 {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(l.nodes)) {
		n := l.nodes[name]
		n.trim()
		h.Events = slices.Concat(h.Events, n.traceback, n.lastLines)
	}
	slices.SortStableFunc(h.Events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
}
