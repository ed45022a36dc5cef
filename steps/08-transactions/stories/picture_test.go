package stories_test

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/lab/story"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/txn"
)

// The colours in a picture of two groups. In a picture of one group, a key's colour shows its version.
const (
	logHue    = 1
	recordHue = 2
	keyHue    = 3
)

// logged is an entry of a group's log.
type logged struct {
	title  string
	need   mvcc.Txn
	result kv.Result
}

// painter draws the open transactions and the groups.
type painter struct {
	*world
	values map[keyAt][]byte        // every value that each key has had, since a transaction records only versions
	notes  map[string][]story.Lane // the drawing of each client's latest transaction, kept after it ends
}

type keyAt struct {
	key     string
	version kv.Version
}

func newPainter(w *world) painter { return painter{w, map[keyAt][]byte{}, map[string][]story.Lane{}} }

func (p painter) paint(picture *story.Picture) {
	var all []kv.Item
	var groups []story.Lane
	for _, name := range slices.Sorted(maps.Keys(p.groups)) {
		g := p.groups[name]
		all = append(all, itemsOf(g.m)...)
		if len(p.groups) == 1 {
			groups = g.roots()
		} else {
			groups = append(groups, g.lanes()...)
		}
	}
	for _, it := range all {
		p.values[keyAt{it.Key, it.Version}] = it.Value
	}

	for _, name := range slices.Sorted(maps.Keys(p.clients)) {
		picture.Lanes = append(picture.Lanes, p.transactionOf(name)...)
	}
	picture.Lanes = slices.Concat(picture.Lanes, p.senders(), groups)
	if len(p.groups) > 1 {
		picture.Lanes = append(picture.Lanes, story.Lane{Name: "total", Boxes: []story.Box{{Text: sumOf(all)}}})
	}
	picture.Messages = p.messages()
}

// senders draws the latest request of each mover or coordinator, with its answer. The groups' logs show the
// earlier requests.
func (p painter) senders() (lanes []story.Lane) {
	latest := map[string]exchange{}
	for _, e := range p.network.sent {
		if e.sender != p.groups[e.group].owner() {
			latest[e.sender] = e
		}
	}

	for _, sender := range slices.Sorted(maps.Keys(latest)) {
		e := latest[sender]
		boxes := []story.Box{{Text: strings.TrimSuffix(e.do+" to "+e.group+": "+e.heard, ": ")}}
		switch {
		case strings.HasSuffix(sender, "client"):
			lanes = append(lanes, story.Lane{Owner: sender, Name: "role", Boxes: []story.Box{{Text: "coordinator"}}})
		case sender == "mover" && e.heard != "" && e.do != string(rebalance.Done):
			boxes = append(boxes, story.Box{Text: "stopped", Hue: 5, Style: story.Held})
		}
		lanes = append(lanes, story.Lane{Owner: sender, Name: "last sent", Boxes: boxes})
	}
	return lanes
}

// messages draws the last request of the current script line, ignoring those that a group sends to itself. It
// draws the answer instead if that was lost, or refused an abort.
func (p painter) messages() []story.Message {
	for _, e := range slices.Backward(p.network.sent[p.network.earlier:]) {
		g := p.groups[e.group]
		switch {
		case e.sender == g.owner():
		case e.group == p.network.unheard:
			return []story.Message{{From: g.owner(), To: e.sender, Text: outcome(g.log[len(g.log)-1].result), Fate: "lost"}}
		case e.do == string(twophase.Abort) && e.heard == "refused":
			return []story.Message{{From: g.owner(), To: e.sender, Text: "it has committed"}}
		default:
			return []story.Message{{From: e.sender, To: g.owner(), Text: e.do}}
		}
	}
	return nil
}

// transactionOf draws the read set and the write set of a client's latest transaction.
func (p painter) transactionOf(client string) []story.Lane {
	x := story.Peek[*txn.Tx](&p.clients[client].session, "tx")
	if x == nil {
		return p.notes[client]
	}

	var read []kv.Item
	seen := story.Peek[map[string]kv.Version](x, "readSet")
	for _, key := range slices.Sorted(maps.Keys(seen)) {
		read = append(read, kv.Item{Key: key, Value: p.values[keyAt{key, seen[key]}], Version: seen[key]})
	}
	var held []story.Box
	writes := story.Peek[map[string]kv.Item](x, "writeSet")
	for _, key := range slices.Sorted(maps.Keys(writes)) {
		held = append(held, story.Box{Text: pair(key, writes[key].Value), Style: story.Pending})
	}

	owner := client + "'s client"
	p.notes[client] = []story.Lane{{Owner: owner, Name: "has read", Boxes: versioned(read)}, {Owner: owner, Name: "wants to write", Boxes: held}}
	return p.notes[client]
}

// roots draws a store with one group: its read snapshots, its current map and its log.
func (g *group) roots() (lanes []story.Lane) {
	const owner = "the store"
	for _, kept := range reflect.ValueOf(story.Peek[any](g.m.Map.Map, "snapshots")).Seq2() {
		root := g.m.Map.Map.At(kv.Version(kept.FieldByName("timestamp").Uint()))
		lanes = append(lanes, story.Lane{Owner: owner, Name: fmt.Sprint("snapshot, as of ", root.Applied()), Boxes: versioned(itemsOf(root))})
	}
	return append(lanes,
		story.Lane{Owner: owner, Name: "map", Boxes: versioned(itemsOf(g.m))},
		story.Lane{Owner: owner, Name: "log", Boxes: g.entries()})
}

// versioned returns a box for each item, and the sum of their values if there are several numbers.
func versioned(items []kv.Item) (boxes []story.Box) {
	for _, it := range items {
		boxes = append(boxes, story.Box{Text: pair(it.Key, it.Value), Note: fmt.Sprint("version ", it.Version), Hue: int(it.Version+4)%5 + 1})
	}
	if len(items) > 1 && sumOf(items) != "0" {
		boxes = append(boxes, story.Box{Text: "sum", Note: sumOf(items), Style: story.Divider})
	}
	return boxes
}

func (g *group) owner() string { return "group " + g.name }

// lanes draws one group of a store that has several: its key range, log, map and transaction records.
func (g *group) lanes() []story.Lane {
	var share []story.Box
	if state := g.m.State; state.Joined() {
		share = []story.Box{{Text: state.ShardMap.Share(g.name).String()}}
	}
	return []story.Lane{
		{Owner: g.owner(), Name: "owns", Boxes: share},
		{Owner: g.owner(), Name: "log", Boxes: g.entries()},
		{Owner: g.owner(), Name: "map", Boxes: g.keys()},
		{Owner: g.owner(), Name: "record", Boxes: g.records()},
	}
}

func (g *group) entries() (boxes []story.Box) {
	for _, e := range g.log {
		box := story.Box{Text: strings.Replace(e.title, "write of", "put", 1), Hue: logHue}
		switch {
		case twophase.WasDeferred(e.result):
			box.Note, box.Hue = "not applied", 0
		case e.result.Status != kv.Done:
			box.Text, box.Note, box.Hue = box.Text+": refused", conditionsOf(e.need), 0
		case e.title == "transaction":
			box.Note = cmp.Or(conditionsOf(e.need), "no conditions")
		case e.title == string(twophase.Commit) && len(e.need.Put) > 0:
			box.Note = "commit point"
		}
		boxes = append(boxes, box)
	}
	return boxes
}

func conditionsOf(t mvcc.Txn) string {
	var all []string
	for _, key := range slices.Sorted(maps.Keys(t.If)) {
		all = append(all, fmt.Sprintf("if %s has version %d", key, t.If[key]))
	}
	return strings.Join(all, ", ")
}

// keys draws the keys that clients can name, and then those in transit.
func (g *group) keys() (boxes []story.Box) {
	for _, it := range itemsOf(g.m) {
		box := story.Box{Text: pair(it.Key, it.Value), Hue: keyHue}
		if len(g.m.Open.InTheWay(twophase.Write(it.Key))) > 0 {
			box.Note, box.Style = "locked", story.Held
		} else if !g.m.State.Serves(reading(it.Key)) {
			box.Note = "not served"
		}
		boxes = append(boxes, box)
	}
	for _, it := range g.m.InTransit() {
		box := story.Box{Text: pair(it.Key, it.Value), Note: "hidden copy", Style: story.Pending, Hue: keyHue}
		if g.m.State.Phase == rebalance.Freeze {
			box.Note, box.Style = "frozen", story.Held
		}
		boxes = append(boxes, box)
	}
	return boxes
}

// records draws what the group has prepared, and the outcomes that it remembers.
func (g *group) records() (boxes []story.Box) {
	for _, p := range g.m.Open {
		var writes []string
		for _, key := range slices.Sorted(maps.Keys(p.Txn.Put)) {
			writes = append(writes, pair(key, p.Txn.Put[key]))
		}
		boxes = append(boxes, story.Box{Text: "prepared", Note: fmt.Sprintf("%s, if %s commits", strings.Join(writes, ", "), p.Primary), Hue: recordHue})
	}
	for it := range g.m.From("\xff") { // the hidden keys
		if word, _, _ := strings.Cut(string(it.Value), " "); word == "committed" || word == "aborted" {
			boxes = append(boxes, story.Box{Text: word, Hue: recordHue})
		}
	}
	return boxes
}

func itemsOf(t twophase.Tree) []kv.Item { return twophase.Scan(t, kv.Range{}).Items }

func pair(key string, value []byte) string { return fmt.Sprintf("%s: %s", key, value) }

// sumOf adds up the values that are numbers.
func sumOf(items []kv.Item) string {
	sum := 0
	for _, it := range items {
		n, _ := strconv.Atoi(string(it.Value))
		sum += n
	}
	return strconv.Itoa(sum)
}
