package sharding

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"unicode/utf8"

	"zeyrho/harness/internal/judge/parts/script"
)

// wrongGroup is the status for a key that a group does not serve.
const wrongGroup = http.StatusMisdirectedRequest

// model knows what every group must answer, because it sends one request at a time. Each method sends a
// request, compares the answer, and notes what has changed.
type model struct {
	*script.Script
	groups []*script.Group // the first is a, where every shard begins
	shards map[string]*shard

	lastValue int
	sessions  int // how many have been opened

	// ignoresCounter is set for the pieces before the version counter travels. A key's version may then go back.
	ignoresCounter bool
}

// shard is what the model knows about one shard.
type shard struct {
	name    string
	owner   *script.Group // nil while it is frozen
	moves   []*move       // moves[0] is move 1
	items   map[string]script.Item
	highest map[string]int         // the highest version that each key has had, even if it was deleted since
	last    map[*script.Group]step // the last step that each group has taken
}

// move is a move that has begun.
type move struct {
	from, to *script.Group // to is nil until the install
	parcel   json.RawMessage
}

// groupSpec describes a group of the sharded store.
func groupSpec(name string, nodes int) script.Spec {
	return script.Spec{Name: name, Nodes: nodes, Env: []string{"GROUP=" + name}}
}

// startGroups starts the groups a, b and so on, with the given numbers of nodes.
func startGroups(s *script.Script, sizes ...int) *model {
	var specs []script.Spec
	for i, nodes := range sizes {
		specs = append(specs, groupSpec(string(rune('a'+i)), nodes))
	}
	return newModel(s, s.Start(specs...))
}

func newModel(s *script.Script, groups []*script.Group) *model {
	return &model{Script: s, groups: groups, shards: map[string]*shard{}, lastValue: 90}
}

// shardOf returns the shard that holds a key or a prefix.
func (m *model) shardOf(key string) *shard {
	_, size := utf8.DecodeRuneInString(key)
	name := key[:size]
	if m.shards[name] == nil {
		m.shards[name] = &shard{
			name: name, owner: m.groups[0], items: map[string]script.Item{}, highest: map[string]int{}, last: map[*script.Group]step{},
		}
	}
	return m.shards[name]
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

// elsewhere returns the first shard of these keys that g does not serve, or nil.
func (m *model) elsewhere(g *script.Group, keys ...string) *shard {
	for _, key := range keys {
		if sh := m.shardOf(key); sh.owner != g {
			return sh
		}
	}
	return nil
}

// judgeRefusal reports whether g had to refuse a request for these keys, and fails if it has not. It also
// fails if g has refused keys that it serves.
func (m *model) judgeRefusal(g *script.Group, q script.Request, a script.Answer, keys ...string) bool {
	away := m.elsewhere(g, keys...)
	switch {
	case away != nil && a.Status != wrongGroup:
		m.Fail("%s answered “%s” with %s, but %s. A group must answer 421 for a key that it does not serve.", g.Name, q.Text, a, away.whereabouts())
	case away == nil && a.Status == wrongGroup:
		m.Fail("%s answered “%s” with 421, but %s. A group must serve its own keys.", g.Name, q.Text, m.shardOf(keys[0]).whereabouts())
	}
	return away != nil
}

// get reads a key at g.
func (m *model) get(g *script.Group, key string) {
	q := script.Get(key)
	a := m.Ask(g, q)
	want, exists := m.shardOf(key).items[key]
	switch {
	case m.judgeRefusal(g, q, a, key):
	case !exists && a.Status != http.StatusNotFound:
		m.Fail("%s answered “%s” with %s, but there is no such key.", g.Name, q.Text, a)
	case exists && (!a.OK() || a.Body != string(want.Value) || a.Version != want.Version):
		m.Fail("%s answered “%s” with %s, but its last acknowledged write is %s, version %d.", g.Name, q.Text, a, script.Shown(string(want.Value)), want.Version)
	}
	m.Omit(a.Line)
}

// list asks g for all keys of a shard.
func (m *model) list(g *script.Group, name string) {
	q := script.List(name)
	a := m.Ask(g, q)
	var want []script.Item
	items := m.shardOf(name).items
	for _, key := range slices.Sorted(maps.Keys(items)) {
		want = append(want, items[key])
	}
	same := func(x, y script.Item) bool {
		return x.Key == y.Key && x.Version == y.Version && slices.Equal(x.Value, y.Value)
	}
	if !m.judgeRefusal(g, q, a, name) && (!a.OK() || !slices.EqualFunc(a.Items, want, same)) {
		m.Fail("%s answered “%s” with %s, but the shard holds %s.", g.Name, q.Text, a, script.DescribeItems(want))
	}
	m.Omit(a.Line)
}

// check asks every group for a key, and then for its whole shard.
func (m *model) check(keys ...string) {
	for _, key := range keys {
		for _, g := range m.groups {
			m.get(g, key)
			m.list(g, m.shardOf(key).name)
		}
	}
}

// checkRefusals sends every kind of request for a key to a group that does not serve it.
func (m *model) checkRefusals(g *script.Group, key string) {
	m.get(g, key)
	m.send(g, putOf(key, "1"))
	m.send(g, putOf(key, "1").onCondition(1_000_000))
	m.send(g, deleteOf(key))
	m.Suspect("A list has a key too: its prefix.", func() { m.list(g, m.shardOf(key).name) })
	m.Suspect("Check the keys in all three parts of a transaction, even those that it only reads, and before its conditions.", func() {
		m.send(g, txnOf(script.Txn{Put: map[string]string{key: "1"}}))
		m.send(g, txnOf(script.Txn{Delete: []string{key}}))
		m.send(g, txnOf(script.Txn{If: map[string]int{key + "x": 0}}))
		m.send(g, txnOf(script.Txn{If: map[string]int{key: 1_000_000}}))
	})
}

// snapshot makes g cut its log. It writes a shard of its own for that.
func (m *model) snapshot(g *script.Group) { m.ForceSnapshot(g, m.fillerKey(g)) }

// fillerKey returns a key that g serves and that no script looks at.
func (m *model) fillerKey(g *script.Group) string {
	name := []string{"_", "-", "~"}[slices.Index(m.groups, g)]
	if m.shardOf(name).owner != g {
		m.quietly(func() { m.move(name, g) })
	}
	return name + "filler"
}

// quietly keeps what do sends out of the story, unless it fails.
func (m *model) quietly(do func()) {
	outer := m.Script
	failure := outer.Try(func(s *script.Script) {
		m.Script = s
		defer func() { m.Script = outer }()
		do()
	})
	if failure != nil {
		outer.Adopt(failure)
	}
}
