package store_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/store"
)

// The directory was written by the program as it was at commit deb6f12, when this node led.
func TestWhatAnEarlierVersionHasStoredOpensWhole(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/released/deb6f12")))
	d, err := disk.OpenDir(dir)
	require.NoError(t, err)
	n, err := store.Open(store.Config{Self: 2}, node.NewLoop(), d)
	require.NoError(t, err)
	defer n.Close()

	const name = "W6GFYG56UJHN"
	require.Equal(t, []any{"2.n2", true, name}, []any{n.Term.String(), n.Leads, n.Log.ClusterID})
	saved, _ := n.Catchup.Saved()
	require.Equal(t, "48@2.n2", saved.String())

	// Two requests are retried. One is known from the snapshot, which does not say what the request
	// was, and the other from the log.
	var answers []replication.Result
	write := func(id session.ID, key, value string) any {
		q := machine.Request{Identity: session.Identity{Session: id, Number: 1}, Command: kv.Put(key, []byte(value)).IfAbsent()}
		return replication.Write{Request: q, Reply: func(r replication.Result) { answers = append(answers, r) }}
	}
	out := n.Handle([]any{write(name+"-3cslz25sapbvx", "numbered", "once more"), write(name+"-1o82qbops63cz", "behind", "twice")})
	require.NoError(t, n.Sync())
	for _, reply := range out.Replies {
		reply()
	}
	require.Len(t, answers, 2)
	for i, it := range []kv.Item{
		{Key: "numbered", Version: 3, Value: []byte("once")}, {Key: "behind", Version: 67, Value: []byte("twice")},
	} {
		require.NoError(t, answers[i].Err)
		require.Equal(t, it.Version, answers[i].Result.Version)
		require.Equal(t, it, n.Machine.Get(it.Key))
	}
	require.Equal(t, 13, n.Machine.Len())
	require.Equal(t, kv.Version(54), n.Machine.Get("k1").Version)
	require.False(t, n.Machine.Get("k0").Exists())
}
