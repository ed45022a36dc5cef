package sandbox

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/story/boxes"
	"zeyrho/harness/lab/story/diagram"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
)

// Paint draws the world, and adds each entry's key and each node's map.
func (n *Narrator) Paint(picture *diagram.State) {
	n.world.Paint(picture)
	for i, m := range n.world.Members {
		log := &picture.Logs[i]
		if m.Node == nil { // it keeps what is left of the boxes that it had
			had := n.logs[m.ID].Entries
			log.Entries = had[:min(len(had), len(log.Entries))]
			continue
		}
		n.record(m)
		contents := n.contents(m.ID, log.Commit)
		log.Entries = slices.Clone(log.Entries)
		for j, e := range log.Entries {
			log.Entries[j].Content = cmp.Or(contents[e.Index], e.Content)
		}
		n.logs[m.ID] = *log
	}
	if picture.Lanes != nil { // step 06 draws its maps itself
		return
	}
	for _, m := range n.world.Members {
		lane := diagram.Lane{Owner: "maps", Name: m.ID.String()}
		if m.Node == nil {
			continue
		}
		if m.Machine != nil {
			lane.Boxes = Keys(m.Machine.Scan(kv.Range{}), "=", 0)
		}
		picture.Lanes = append(picture.Lanes, lane)
	}
}

// Keys gives each key a box, with sign before its value, but only one box to all that the verb "fill" has written.
func Keys(page kv.Page, sign string, hue int) (all []diagram.Box) {
	others := 0
	for _, it := range page.Items {
		if diagram.IsFiller(it.Key, it.Value) {
			others++
		} else {
			all = append(all, diagram.Box{Text: it.Key + sign + string(it.Value), Hue: hue})
		}
	}
	if others > 0 {
		all = append([]diagram.Box{{Text: fmt.Sprint(others, " other keys"), Hue: hue}}, all...)
	}
	return all
}

// contents returns the words for the writes in a node's log, by index. It applies the entries up to commit, because no node
// remembers which of them have changed nothing.
func (n *Narrator) contents(id node.ID, commit int) map[int]string {
	contents, versions, seen := map[int]string{}, map[string]kv.Version{}, map[session.Identity]bool{}
	for i, at := range n.positions[id] {
		r, isWrite := n.commands[at]
		if !isWrite {
			continue
		}
		index, c := i+1, r.Command
		isRetry := r.Identity.Session != "" && seen[r.Identity]
		hasFailed := index <= commit && c.If.Checked && c.If.Version != versions[c.Key]
		if status, isAnswered := n.results[place{id, at}]; isAnswered { // broken code may have decided otherwise
			hasFailed = status == kv.Conflict
		}
		seen[r.Identity] = true
		switch {
		case isRetry:
			contents[index] = "retry"
		case c.Op == kv.OpDelete && hasFailed:
			contents[index] = "keep " + c.Key
		case c.Op == kv.OpDelete:
			contents[index], versions[c.Key] = "delete "+c.Key, 0
		case hasFailed:
			contents[index] = c.Key + "≠" + string(c.Value)
		case diagram.IsFiller(c.Key, c.Value):
			versions[c.Key] = kv.Version(index)
		default:
			contents[index], versions[c.Key] = c.Key+"="+string(c.Value), kv.Version(index)
		}
	}
	return contents
}

// record notes what a node's log holds now.
func (n *Narrator) record(m *script.Member) {
	n.positions[m.ID] = nil
	for index := range m.Log.Last().Index {
		n.positions[m.ID] = append(n.positions[m.ID], m.Log.At(index+1))
	}
	entries, _ := m.Log.From(m.Log.First(), math.MaxInt) // World.Paint has just read them
	for _, e := range entries {
		delete(n.commands, e.Position) // a leader that has lost an entry may use its position again
		if r, err := machine.ReadRequest(e.Record); err == nil && e.Index > 1 && !r.OpenSession {
			n.commands[e.Position] = r
		}
	}
}

// sayErased shows the entries that m had before this turn, and has no longer.
func (n *Narrator) sayErased(m *script.Member) {
	had := n.logs[m.ID]
	first := slices.IndexFunc(had.Entries, func(e diagram.Entry) bool { return !m.Log.Has(n.positions[m.ID][e.Index-1]) })
	if first < 0 {
		return
	}
	erased := had.Entries[first:]
	if last := erased[len(erased)-1]; !slices.Contains(n.pictured[m.ID], n.positions[m.ID][last.Index-1]) {
		n.Show("%v appended entry %d of term %s during this move", m.ID, last.Index, last.TermName)
	}
	row := boxes.Entries(had, erased[0].Index, n.world.Terms)
	n.Story.Show("%v truncates its log from entry %d: %s", m.ID, erased[0].Index, row)
}
