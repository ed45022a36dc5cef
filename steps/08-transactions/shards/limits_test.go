package shards_test

import (
	"archive/zip"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	failover "zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

// The program at commit 87ade7d wrote this directory and could not open it. One block of its
// snapshot holds a value of 65,000 bytes and the prepare of T1, which is larger than any value.
func TestASnapshotWithALargePrepareOpens(t *testing.T) {
	files, err := zip.OpenReader("testdata/released/87ade7d-large-prepare.zip")
	require.NoError(t, err)
	defer files.Close()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, files))
	d, err := disk.OpenDir(dir)
	require.NoError(t, err)

	n, err := shards.Open(failover.Config{Self: 1}, node.NewLoop(), d)
	require.NoError(t, err)
	defer n.Close()
	require.Len(t, n.Machine.Get("note").Value, 65_000)

	a := n.Machine.Apply(6, machine.Request{Change: twophase.Request{ID: "T1", Do: twophase.Commit}.Record()})
	require.NoError(t, a.Err)
	require.Equal(t, kv.Done, a.Result.Status)
	require.Equal(t, 1001, n.Machine.Len())
	require.Equal(t, strings.Repeat("0", 1037), string(n.Machine.Get("z1999").Value))
}

// Each case ends with the largest possible log entry of its kind, and leaves the largest possible hidden keys
// in the map.
func TestTheLargestRecordsAreReadBack(t *testing.T) {
	shardMap := rebalance.ShardMap{Groups: []rebalance.Group{
		{Name: "a", At: "http://a"},
		{Name: "b", From: longKey("x", 0), At: "http://b"},
	}}
	move, err := shardMap.Shift(rebalance.Group{Name: "b", From: longKey("m", 0)})
	require.NoError(t, err)
	join := func(group string) machine.Request {
		return machine.Request{Change: rebalance.Join{Group: group, ShardMap: shardMap}.Record()}
	}
	step := func(do rebalance.Phase, items ...rebalance.Item) machine.Request {
		return machine.Request{Change: rebalance.Entry{Do: do, Move: move, Items: items}.Record()}
	}

	largest := kv.Put(longKey("n", 0), make([]byte, kv.MaxValue))
	var many []rebalance.Item
	for i := range rebalance.MaxKeys {
		value := make([]byte, max(0, rebalance.MaxBytes/rebalance.MaxKeys-kv.MaxKey))
		many = append(many, rebalance.Item{Key: longKey("n", i), Value: value, Version: math.MaxUint64})
	}

	// In a snapshot, this value leaves a block nearly full for the item that follows it.
	filler := machine.Request{Command: kv.Put("filler", make([]byte, 65_000))}
	txn, err := mvcc.Parse(fullRequest(t, `%s`))
	require.NoError(t, err)
	id := strings.Repeat("T", kv.MaxKey-1)
	prepare, err := twophase.Parse(fullRequest(t, `{"id":"`+id+`","do":"prepare","primary":"a","txn":%s}`))
	require.NoError(t, err)
	commit, err := twophase.Parse(fullRequest(t, `{"id":"`+id+`","do":"commit","txn":%s}`))
	require.NoError(t, err)

	for name, requests := range map[string][]machine.Request{
		"a transaction":       {filler, {Change: txn.Record()}},
		"a prepare":           {filler, {Change: prepare.Record()}},
		"a primary's commit":  {filler, {Change: commit.Record()}},
		"a freeze":            {join("a"), {Command: largest}, step(rebalance.Freeze)},
		"a copy of one key":   {join("b"), step(rebalance.Copy, rebalance.Item{Key: largest.Key, Value: largest.Value, Version: 1})},
		"a copy of many keys": {join("b"), step(rebalance.Copy, many...)},
	} {
		t.Run(name, func(t *testing.T) { requireReadBack(t, requests) })
	}
}

// longKey returns a key of the greatest length. In JSON, nearly every byte of it takes six.
func longKey(prefix string, i int) string {
	key := fmt.Sprintf("%s%04d", prefix, i)
	return key + strings.Repeat("<", kv.MaxKey-len(key))
}

// fullRequest puts a transaction with as many keys as possible into format and returns a request
// of exactly the greatest length.
func fullRequest(t *testing.T, format string) []byte {
	txn := mvcc.Txn{Put: map[string]mvcc.Value{}}
	for i := range mvcc.MaxKeys {
		txn.Put[fmt.Sprint("z", i)] = mvcc.Value(strings.Repeat("v", 1030))
	}
	request := func() []byte {
		text, err := json.Marshal(txn)
		require.NoError(t, err)
		return fmt.Appendf(nil, format, text)
	}

	room := kv.MaxValue - len(request())
	txn.Put["z0"] = append(txn.Put["z0"], strings.Repeat("v", room)...)
	return request()
}

// requireReadBack applies the requests in a group of three nodes. It then checks that a node recovers the same
// state from its journal, from a snapshot, and by a snapshot transfer.
func requireReadBack(t *testing.T, requests []machine.Request) {
	g := newGroup(t)
	leader, follower, absent := g.Members[0], g.Members[1], g.Members[2]
	g.Stop(absent, script.Kept)

	for _, r := range requests {
		g.write(r)
	}
	g.restart(follower)
	g.requireSame(leader, follower, "from the journal")

	g.snapshot(follower)
	g.restart(follower)
	g.requireSame(leader, follower, "from a snapshot")

	g.snapshot(leader)
	g.restart(absent)
	require.Equal(t, 1, g.nodes[absent.ID].Catchup.Status.Fetched)
	g.requireSame(leader, absent, "from a snapshot transfer")
}

// group is three nodes, of which the first leads.
type group struct {
	*script.World
	t     *testing.T
	nodes map[node.ID]*failover.Node
}

func newGroup(t *testing.T) *group {
	g := &group{t: t, nodes: map[node.ID]*failover.Node{}}
	g.World = script.New(3, script.Recipe{Open: g.open, Hide: func(node.Message) bool { return true }})
	require.NoError(t, g.StartAll())
	g.Settle()
	return g
}

func (g *group) open(m *script.Member, first bool) (*script.Node, error) {
	c := failover.Config{Self: m.ID, Peers: m.Others()}
	c.Catchup.Every = 1 << 40 // no snapshot unless the test asks for one
	if first {
		c.New = &machine.Settings{Incarnation: "test"}
	}
	n, err := shards.Open(c, m, m.Disk)
	if err != nil {
		return nil, err
	}
	g.nodes[m.ID] = n
	return &script.Node{Node: &n.Node, Replication: n.Catchup.Replication, Guard: n.Guard}, nil
}

func (g *group) write(r machine.Request) {
	var got replication.Result
	g.Turn(g.Members[0], replication.Write{Request: r, Reply: func(r replication.Result) { got = r }})
	g.Settle()
	require.NoError(g.t, got.Err)
	require.Equal(g.t, kv.Done, got.Result.Status)
}

// snapshot makes a node replace its whole log with a snapshot.
func (g *group) snapshot(m *script.Member) {
	n := g.nodes[m.ID]
	n.Catchup.Config.Every = 1
	g.Settle()
	at, _ := n.Catchup.Saved()
	require.Equal(g.t, n.Log.Last(), at)
	n.Log.CutFront(at.Index) // truncate even the entries that a follower still needs
}

func (g *group) restart(m *script.Member) {
	g.Stop(m, script.Lost)
	require.NoError(g.t, g.Start(m, false))
	g.Settle()
	require.NoError(g.t, m.Failed)
}

// requireSame compares the keys of two nodes, including the hidden keys.
func (g *group) requireSame(a, b *script.Member, why string) {
	items := func(m *script.Member) []kv.Item {
		return slices.Collect(g.nodes[m.ID].Machine.Map.(catchup.Map).Freeze().All())
	}
	require.True(g.t, reflect.DeepEqual(items(a), items(b)), why) // a diff would take megabytes
}
