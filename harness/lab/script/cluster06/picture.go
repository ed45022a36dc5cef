package cluster06

import (
	"fmt"

	"zeyrho/harness/lab/sandbox"
	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/util/unexported"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/snapshot"
	"zeyrho/steps/06-catchup/tree"
)

// drawnMap is a node's map, which remembers how it was last frozen.
type drawnMap struct {
	*tree.Map
	part *part
}

// Freeze implements catchup.Map.
func (m drawnMap) Freeze() *tree.Frozen {
	m.part.frozen = m.Map.Freeze()
	return m.part.frozen
}

// lanes draws a node's live map, the frozen map that it is writing, and the snapshots on its disk.
func (w *Cluster) lanes(m *script.Member) []diagram.Lane {
	owner, sign := m.ID.String(), ": "
	if sandbox.Is(w.World) {
		sign = "="
	}
	live, frozen := diagram.Lane{Owner: owner, Name: "live map"}, diagram.Lane{Owner: owner, Name: "frozen map"}
	if m.Node != nil && m.Machine != nil {
		live.Boxes = sandbox.Keys(m.Machine.Scan(kv.Range{}), sign, 3)
		if p := w.parts[m.ID]; p.frozen != nil && unexported.Value[bool](p.Catchup, "writing") {
			frozen.Boxes = sandbox.Keys(p.frozen.Scan(kv.Range{}), sign, 2)
		}
	}
	if !sandbox.Is(w.World) {
		return []diagram.Lane{live, frozen, {Owner: owner, Name: "files", Boxes: snapshotsOn(m.Disk, "snapshot of ")}}
	}

	lanes := []diagram.Lane{{Owner: owner, Name: "snapshot", Boxes: snapshotsOn(m.Disk, "up to entry ")}}
	if m.Node != nil {
		lanes = append(lanes, live)
	}
	if frozen.Boxes != nil {
		lanes = append(lanes, frozen)
	}
	return lanes
}

// snapshotsOn returns a box for each whole snapshot, and says which still have a temporary name.
func snapshotsOn(disk *script.Memory, beforeLabel string) (boxes []diagram.Box) {
	for _, name := range disk.Names() {
		s, _, err := snapshot.Read(disk.Clone(), name)
		if err != nil {
			continue
		}
		box := diagram.Box{Text: fmt.Sprint(beforeLabel, s.Index), Hue: 5}
		if name != snapshot.Name(s.Index) {
			box.Note, box.Style = "temporary name", diagram.Pending
		}
		boxes = append(boxes, box)
	}
	return boxes
}
