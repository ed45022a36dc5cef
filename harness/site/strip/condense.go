package strip

import (
	"fmt"
	"slices"

	"zeyrho/harness/lab/story/diagram"
)

// MaxColumns is how many entries of a log fit into a tall strip.
const MaxColumns = (tallWidth - 2*margin - logsLeft) / entryPitch

// Condense makes long logs fit a phone. It joins neighbouring indexes that look alike in every log of
// every frame, renumbers the logs in place, and returns the labels of the new indexes, such as "2–11".
func Condense(frames []Frame) (labels []string) {
	longest := 0
	for _, f := range frames {
		for _, l := range f.Logs {
			longest = max(longest, l.Last())
		}
	}

	columns := make([]int, longest+1) // the new index for each old one
	first := 1
	for index := 1; index <= longest; index++ {
		if index > 1 && looksLikePrevious(frames, index) {
			labels[len(labels)-1] = fmt.Sprintf("%d–%d", first, index)
		} else {
			first = index
			labels = append(labels, fmt.Sprint(index))
		}
		columns[index] = len(labels)
	}

	for i := range frames {
		frames[i].Logs = slices.Clone(frames[i].Logs)
		for node, l := range frames[i].Logs {
			frames[i].Logs[node] = renumber(l, columns)
		}
	}
	return labels
}

func looksLikePrevious(frames []Frame, index int) bool {
	for _, f := range frames {
		for _, l := range f.Logs {
			if f.looks(l, index) != f.looks(l, index-1) {
				return false
			}
		}
	}
	return true
}

// looks returns everything that the box at an index shows.
func (f Frame) looks(l diagram.Log, index int) string {
	switch {
	case index <= l.Compacted:
		return "compacted"
	case index > l.Last():
		return "missing"
	}
	e := l.Entries[index-l.Compacted-1]
	return fmt.Sprint(e.Term, e.Content, f.committed(e), index > l.Last()-l.Unsynced)
}

func renumber(l diagram.Log, columns []int) diagram.Log {
	var entries []diagram.Entry
	for _, e := range l.Entries {
		e.Index = columns[e.Index]
		entries = append(entries, e)
	}
	l.Unsynced = columns[l.Last()] - columns[l.Last()-l.Unsynced]
	l.Commit, l.Compacted, l.Entries = columns[min(l.Commit, l.Last())], columns[l.Compacted], slices.Compact(entries)
	return l
}

// label returns what stands above an index.
func (s Strip) label(index int) string {
	if s.Labels == nil {
		return fmt.Sprint(index)
	}
	return s.Labels[index-1]
}
