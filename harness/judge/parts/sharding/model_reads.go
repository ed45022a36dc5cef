package sharding

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/slicesx"
)

// elsewhere returns the first shard of these keys that g does not serve, or nil.
func (m *model) elsewhere(g *testbed.Group, keys ...string) *shard {
	for _, key := range keys {
		if sh := m.shardOf(key); sh.owner != g {
			return sh
		}
	}
	return nil
}

// reading returns what a read of these keys touches.
func reading(keys ...string) testbed.Txn {
	touched := testbed.Txn{If: map[string]int{}}
	for _, key := range keys {
		touched.If[key] = 0
	}
	return touched
}

// judgeRefusal reports whether g has refused a request because of the keys that it touches. It fails if g had to
// refuse it and has not, or if g has refused keys that it serves.
func (m *model) judgeRefusal(g *testbed.Group, q testbed.Request, a testbed.Answer, touched testbed.Txn) bool {
	keys := touched.Keys()
	away, held := m.elsewhere(g, keys...), m.lockAgainst(g, touched)
	switch {
	case held != nil && a.Status == locked:
		return true
	case away != nil && a.Status != wrongGroup:
		m.Fail("%s answered “%s” with %s, but %s. A group must answer 421 for a key that it does not serve.", g.Name, q.Text, a, away.whereabouts())
	case away == nil && a.Status == wrongGroup:
		m.Fail("%s answered “%s” with 421, but %s. A group must serve its own keys.", g.Name, q.Text, m.shardOf(keys[0]).whereabouts())
	case away == nil && held != nil && !held.mayBeShared:
		m.Fail("%s answered “%s” with %s, but %s has locked %s. The answer must be 423.", g.Name, q.Text, a, held.holder.id, held.key)
	}
	return away != nil
}

// get reads a key at g.
func (m *model) get(g *testbed.Group, key string) {
	q := testbed.Get(key)
	a := m.Ask(g, q)
	want, exists := m.shardOf(key).items[key]
	switch {
	case m.judgeRefusal(g, q, a, reading(key)):
	case !exists && a.Status != http.StatusNotFound:
		m.Fail("%s answered “%s” with %s, but there is no such key.", g.Name, q.Text, a)
	case exists && (!a.OK() || a.Body != string(want.Value) || a.Version != want.Version):
		m.Fail("%s answered “%s” with %s, but its last acknowledged write is %s, version %d.", g.Name, q.Text, a, testbed.Shown(string(want.Value)), want.Version)
	}
	m.Omit(a.Line)
}

// list asks g for the keys with a prefix.
func (m *model) list(g *testbed.Group, prefix string) {
	const mostKeys, mostBytes = 10, 100_000 // a larger shard may come in pages
	q, sh := testbed.List(prefix), m.shardOf(prefix)
	a := m.Ask(g, q)
	keys := slicesx.Filter(slices.Sorted(maps.Keys(sh.items)), func(key string) bool { return strings.HasPrefix(key, prefix) })
	want := slicesx.Map(keys, func(key string) testbed.Item { return sh.items[key] })
	if len(want) > mostKeys || sh.size() > mostBytes {
		want = want[:min(len(want), max(1, len(a.Items)))]
	}
	same := func(x, y testbed.Item) bool {
		return x.Key == y.Key && x.Version == y.Version && slices.Equal(x.Value, y.Value)
	}
	touched := reading(append(m.lockedKeys(prefix), prefix)...)
	right := 0 // how many items are right, before the first that is not
	for right < min(len(want), len(a.Items)) && same(a.Items[right], want[right]) {
		right++
	}
	switch {
	case m.judgeRefusal(g, q, a, touched), a.OK() && right == len(want) && right == len(a.Items):
	case right >= mostKeys:
		m.Fail("%s answered “%s” correctly for %d keys. Then came %s, but the shard holds %s.", g.Name, q.Text, right, testbed.DescribeItems(a.Items[right:]), testbed.DescribeItems(want[right:]))
	default:
		m.Fail("%s answered “%s” with %s, but the shard holds %s.", g.Name, q.Text, a, testbed.DescribeItems(want))
	}
	m.Omit(a.Line)
}

// listAll asks g for a list without a prefix. It may be refused.
func (m *model) listAll(g *testbed.Group) {
	a := m.Ask(g, testbed.List(""))
	for _, item := range a.Items {
		if sh := m.shards[firstCharacter(item.Key)]; sh != nil && !sh.unchecked && sh.owner != g {
			m.Fail("%s listed %s, but %s. A list without a prefix must leave out the keys that its group does not serve.", g.Name, describe.Excerpt(item.Key), sh.whereabouts())
		}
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

// look asks every group for a key of a shard, and its owner for some more, deleted ones too, and for its list.
// The narrative of a failure leaves out the other keys.
func (m *model) look(sh *shard) {
	const most = 4
	defer m.Focus("")
	keys := sh.keys()
	if len(keys) > most {
		keys = []string{keys[0], pick(m.Rand, keys), pick(m.Rand, keys), keys[len(keys)-1]}
	}
	for i, key := range keys {
		m.Focus(key)
		for _, g := range m.groups {
			if i == 0 || g == sh.owner {
				m.get(g, key)
			}
		}
	}
	if sh.owner != nil {
		m.list(sh.owner, sh.name)
	}
}
