// The rules of a move, one test each. They need no network: a group is a Store.

package main

import (
	"encoding/json"
	"testing"
)

// testGroup is a group's state machine. Its methods set the variable group, as its process would have it.
type testGroup struct {
	*testing.T
	name  string
	store *Store
}

func twoGroups(t *testing.T) (a, b *testGroup) {
	before := group
	t.Cleanup(func() { group = before })
	return newGroup(t, "a"), newGroup(t, "b")
}

// newGroup sets the store's Owner by way of JSON, because a store has no such field before piece 11.
func newGroup(t *testing.T, name string) *testGroup {
	store := NewStore()
	must(json.Unmarshal(toJSON(map[string]string{"Owner": "group " + name}), store))
	return &testGroup{t, name, store}
}

func (g *testGroup) apply(cmd Command) Result {
	group = g.name
	return g.store.ApplyOnce(cmd)
}

func (g *testGroup) put(key, value string) Result {
	return g.apply(Command{Op: "put", Key: key, Value: []byte(value)})
}

// step sends a phase of shard t.
func (g *testGroup) step(do string, move int, value []byte) Result {
	return g.apply(Command{Op: "step", Value: toJSON(map[string]any{"Do": do, "Shard": "t", "Move": move, "Value": value})})
}

// handTo freezes shard t and installs it at another group. It returns the parcel.
func (g *testGroup) handTo(to *testGroup, move int) []byte {
	g.Helper()
	frozen := g.step("freeze", move, nil)
	if installed := to.step("install", move, frozen.Value); frozen.Status != OK || installed.Status != OK {
		g.Fatalf("move %d: freeze got %d, and install %d", move, frozen.Status, installed.Status)
	}
	return frozen.Value
}

func (g *testGroup) wantTom(status int, value, otherwise string) {
	g.Helper()
	if got := g.apply(Command{Op: "get", Key: "tom"}); got.Status != status || string(got.Value) != value {
		g.Errorf("%s answers %d %q for tom: %s", g.name, got.Status, got.Value, otherwise)
	}
}

func TestEveryKeyOfATransactionMustBeServed(t *testing.T) {
	a, b := twoGroups(t)
	a.handTo(b, 1)
	for _, txn := range []Txn{{If: map[string]int{"tom": 0}}, {Put: map[string]string{"ann": "1", "tom": "1"}}, {Delete: []string{"tom"}}} {
		if got := a.apply(Command{Op: "txn", Txn: txn}); got.Status != WrongGroup {
			t.Errorf("a has given tom away, and answers %d to %+v", got.Status, txn)
		}
	}
}

func TestAListWithoutAPrefixLeavesOutAFrozenShard(t *testing.T) {
	a, b := twoGroups(t)
	a.put("ann", "100")
	a.put("tom", "100")
	a.handTo(b, 1)
	if got := a.apply(Command{Op: "list"}); len(got.Items) != 1 {
		t.Errorf("listed %d keys, but a serves only ann: b may have changed tom", len(got.Items))
	}
}

func TestADropDeletesOnlyItsShard(t *testing.T) {
	a, b := twoGroups(t)
	a.put("ann", "100")
	a.put("tom", "100")
	a.handTo(b, 1)
	a.step("drop", 1, nil)
	if _, kept := a.store.Items["ann"]; !kept || len(a.store.Items) != 1 {
		t.Errorf("after the drop of t, a should hold ann and nothing else, but holds %v", a.store.Items)
	}
}

func TestASnapshotRemembersTheSteps(t *testing.T) {
	a, b := twoGroups(t)
	a.handTo(b, 1)
	snapshot := toJSON(a.store)
	a.store = NewStore()
	must(json.Unmarshal(snapshot, a.store))
	a.wantTom(WrongGroup, "", "after a snapshot, it has forgotten the freeze")
}

func TestARepeatedInstallChangesNothing(t *testing.T) {
	a, b := twoGroups(t)
	a.put("tom", "100")
	parcel := a.handTo(b, 1)
	b.put("tom", "150")
	if got := b.step("install", 1, parcel); got.Status != OK {
		t.Errorf("a repeated install got %d, so its mover cannot go on", got.Status)
	}
	b.wantTom(OK, "150", "the second install has undone a write")
}

func TestALateStepChangesNothing(t *testing.T) {
	a, b := twoGroups(t)
	a.put("tom", "100")
	parcel := a.handTo(b, 1)
	b.handTo(a, 2)
	a.step("freeze", 1, nil)
	a.step("drop", 1, nil)
	b.step("install", 1, parcel)
	a.wantTom(OK, "100", "it has obeyed a step of move 1 after move 2")
	b.wantTom(WrongGroup, "", "it has obeyed the install of move 1 after move 2")
}

func TestADeletedKeyDoesNotReturnWithItsShard(t *testing.T) {
	a, b := twoGroups(t)
	a.put("tom", "100")
	a.handTo(b, 1)
	b.apply(Command{Op: "delete", Key: "tom"})
	b.handTo(a, 2)
	a.wantTom(NotFound, "", "it has kept its copy from before move 1")
}

func TestAVersionIsNotUsedTwice(t *testing.T) {
	a, b := twoGroups(t)
	a.put("tom", "100")
	deleted := a.apply(Command{Op: "delete", Key: "tom"})
	a.handTo(b, 1)
	if again := b.put("tom", "150"); again.Version <= deleted.Version {
		t.Errorf("tom was at version %d, and now gets version %d", deleted.Version, again.Version)
	}
}

func TestARetryFollowsItsShard(t *testing.T) {
	a, b := twoGroups(t)
	write := Command{Op: "put", Key: "tom", IfVersion: new(int), Session: "s", Seq: 1}
	a.apply(Command{Op: "open", Session: "s"})
	first := a.apply(write)
	a.handTo(b, 1)
	b.apply(Command{Op: "open", Session: "s"}) // b had not known it a moment ago
	if retry := b.apply(write); retry.Status != first.Status || retry.Version != first.Version {
		t.Errorf("the retry got %+v, but the first answer was %+v", retry, first)
	}
}

func TestAParcelFitsOnlyItsOwnMove(t *testing.T) {
	a, b := twoGroups(t)
	old := a.handTo(b, 1)
	b.step("freeze", 2, nil)
	if got := a.step("install", 2, old); got.Status != BadRequest {
		t.Errorf("got %d for move 2 with the parcel of move 1, which lacks b's writes", got.Status)
	}
}

func TestOnlyTheFirstFreezeIsRefusedForItsSize(t *testing.T) {
	a, _ := twoGroups(t)
	large := string(make([]byte, 1<<20))
	a.put("tom", large)
	if got := a.step("freeze", 1, nil); got.Status != BadRequest {
		t.Errorf("got %d for the freeze of a shard that may never arrive", got.Status)
	}
	a.put("tom", "100")
	a.step("freeze", 1, nil)
	a.apply(Command{Op: "open", Session: large})
	if got := a.step("freeze", 1, nil); got.Status != OK {
		t.Errorf("got %d for a repeated freeze, so the shard stays frozen for good", got.Status)
	}
}
