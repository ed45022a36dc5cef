package sharding

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"unicode/utf8"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/util/slicesx"
)

// wrongGroup is the status for a key that a group does not serve.
const wrongGroup = http.StatusMisdirectedRequest

// model knows what every group must answer, because it sends one request at a time. Each method sends a
// request, compares the answer, and notes what has changed.
type model struct {
	*testbed.Script
	task   int              // nothing may be demanded that a later task teaches
	groups []*testbed.Group // the first is a, where every shard begins
	mover  *moverModel      // nil if the judge is the mover

	shards       map[string]*shard
	sessions     []*session
	transactions []*transaction
	lastValue    int

	taken   map[string]bool // the names that unusedShard and unusedID have handed out
	earlier []testbed.Line  // the lines that NewNarrative has set aside
}

// shard is what the model knows about one shard.
type shard struct {
	name    string
	owner   *testbed.Group // nil while it is frozen
	moves   []*move        // moves[0] is move 1
	items   map[string]testbed.Item
	highest map[string]int          // the highest version that each key has had, even if it was deleted since
	last    map[*testbed.Group]step // the last step that each group has taken

	unchecked bool // the model does not know its keys, or who serves it
}

// move is a move that has begun.
type move struct {
	from, to *testbed.Group // to is nil until the install
	parcel   json.RawMessage
}

// groupSpec describes a group of the sharded store.
func groupSpec(name string, nodes int) testbed.Spec {
	return testbed.Spec{Name: name, Nodes: nodes, Env: []string{"GROUP=" + name}}
}

func newModel(s *testbed.Script, task int) *model {
	return &model{Script: s, task: task, shards: map[string]*shard{}, lastValue: 90, taken: map[string]bool{}}
}

// anySize stands for a group's number of nodes if the plot does not need a certain one.
const anySize = 0

// start starts the groups a, b and so on, with the given numbers of nodes. It returns the first two.
func (m *model) start(sizes ...int) (a, b *testbed.Group) {
	hasThree := m.Rand.IntN(3 * len(sizes)) // in most tests none, because a group of three is slow
	var specs []testbed.Spec
	for i, nodes := range sizes {
		if nodes == anySize && i == hasThree {
			nodes = 3
		}
		specs = append(specs, groupSpec(string(rune('a'+i)), max(nodes, 1)))
	}
	m.groups = m.Start(specs...)
	return m.groups[0], m.groups[1]
}

// startBesideUngrouped starts a and b, and a store without GROUP.
func (m *model) startBesideUngrouped(nodesOfB int) (a, b, ungrouped *testbed.Group) {
	all := m.Start(groupSpec("a", 1), groupSpec("b", nodesOfB), testbed.Spec{Name: "ungrouped", Nodes: 1})
	m.groups = all[:2]
	return all[0], all[1], all[2]
}

// NewNarrative sets the lines so far aside. The ending needs them again.
func (m *model) NewNarrative() {
	m.earlier = append(m.earlier, m.Narrative()...)
	m.Script.NewNarrative()
}

func firstCharacter(key string) string {
	_, size := utf8.DecodeRuneInString(key)
	return key[:size]
}

// shardOf returns the shard that holds a key or a prefix.
func (m *model) shardOf(key string) *shard {
	name := firstCharacter(key)
	if m.shards[name] == nil {
		m.shards[name] = &shard{
			name: name, owner: m.groups[0], items: map[string]testbed.Item{}, highest: map[string]int{}, last: map[*testbed.Group]step{},
		}
	}
	return m.shards[name]
}

// checkedShards returns the shards that the model knows all about, by name.
func (m *model) checkedShards() []*shard {
	all := slicesx.Map(slices.Sorted(maps.Keys(m.shards)), func(name string) *shard { return m.shards[name] })
	return slicesx.Filter(all, func(sh *shard) bool { return !sh.unchecked })
}

// keys returns every key that the shard has ever had, in order. For a shard without any, it makes one up.
func (sh *shard) keys() []string {
	if len(sh.highest) == 0 {
		return []string{sh.name + "1"}
	}
	return slices.Sorted(maps.Keys(sh.highest))
}

// size returns the number of bytes in the shard's keys and values.
func (sh *shard) size() (bytes int) {
	for key, item := range sh.items {
		bytes += len(key) + len(item.Value)
	}
	return bytes
}

// otherThan draws a group that is none of these.
func (m *model) otherThan(some ...*testbed.Group) *testbed.Group {
	return pick(m.Rand, slices.DeleteFunc(slices.Clone(m.groups), func(g *testbed.Group) bool { return slices.Contains(some, g) }))
}

// newValue returns a value that no key has had.
func (m *model) newValue() string {
	m.lastValue += 10
	return fmt.Sprint(m.lastValue)
}

// whereabouts says where a shard is.
func (sh *shard) whereabouts() string {
	if sh.owner == nil {
		return fmt.Sprintf("shard %s is frozen", sh.name)
	}
	return fmt.Sprintf("shard %s is at %s", sh.name, sh.owner.Name)
}

// snapshot makes g cut its log. It writes a shard of its own for that.
func (m *model) snapshot(g *testbed.Group) { m.ForceSnapshot(g, m.fillerKey(g)) }

// fillerKey returns a key that g serves and that no script looks at.
func (m *model) fillerKey(g *testbed.Group) string {
	name := []string{"_", "-", "~"}[slices.Index(m.groups, g)]
	if m.shardOf(name).owner != g {
		m.quietly(func() { m.move(name, g) })
	}
	m.shardOf(name).unchecked = true
	return name + "filler"
}

// quietly keeps what do sends out of the narrative, unless it fails.
func (m *model) quietly(do func()) {
	outer := m.Script
	failure := outer.Try(func(s *testbed.Script) {
		m.Script = s
		defer func() { m.Script = outer }()
		do()
	})
	if failure != nil {
		outer.Adopt(failure)
	}
}
