package runpage

import (
	"slices"

	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/lazyregexp"
)

// yours reports whether the run is of a reader's own store. Of its nodes, only the roles and terms are
// known, and not how far their logs have got.
func (m *model) yours() bool {
	return m.header.Column == feature.YourServer || m.header.Column == feature.YourNodes
}

// yourNode matches the name of a node in a reader's cluster, which may begin with its group's.
var yourNode = lazyregexp.New(`^([^.]+\.)?n\d+$`)

// yourServer is the name of a reader's program that runs alone.
const yourServer = "server"

// yourNodes returns the names of a reader's own programs. Nothing else gets a lane in the timeline.
func yourNodes(h *history.History) []string {
	nodes := slices.DeleteFunc(nodesOf(h), func(name string) bool { return !yourNode().MatchString(name) })
	if len(nodes) == 0 {
		return []string{yourServer}
	}
	return nodes
}

// shownKinds lists the kinds of event on the page of a reader's store. A leader shows by its role, a
// hold-up that matters is named in a finding, and the judge's own kinds go into its verdict.
var shownKinds = []string{
	history.Phase, history.Fault, history.Start, history.Exit, history.Note, history.Sample,
	history.Seen, history.Broken, history.Crash, history.Overdue, history.Trouble,
	history.Message, history.Position, history.Print,
}

// distracts reports whether an event is left off the page of a reader's store.
func (m *model) distracts(e history.Event) bool {
	return !slices.Contains(shownKinds, e.Kind) || e.Kind == history.Broken && m.verdict.setsAside(e.Node)
}
