package catchup_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
	"zeyrho/steps/06-catchup/store"
)

// Beyond its reserve of 4 MiB, n2 has space for the leader's snapshot once, but not twice.
func TestARejectedSnapshotDoesNotTakeTheSpaceOfTheNext(t *testing.T) {
	open := func(m *script.Member, first bool) (*script.Node, error) {
		c := store.Config{Self: m.ID, Catchup: catchup.Config{Every: 1000}}
		c.Replication = replication.Config{Peers: m.Others(), Acks: 1}
		if first {
			c.Replication.New = &machine.Settings{}
		}
		d := &room{m.Disk, 1 << 30}
		if m.ID == 2 {
			d.size = 4<<20 + 150<<10
		}
		n, err := store.Open(c, m, d)
		require.NoError(t, err)
		return &script.Node{Node: &n.Node, Replication: n.Catchup.Replication, Guard: n.Guard, Promote: n.Catchup.Promote}, nil
	}

	for _, mishap := range []string{"none", "damaged", "new leader"} {
		t.Run(mishap, func(t *testing.T) {
			w := script.New(3, script.Recipe{Open: open})
			do := func(moves ...string) {
				for _, move := range moves {
					require.NoError(t, w.Do(script.Line{Words: strings.Fields(move)}), move)
				}
			}
			require.NoError(t, w.StartAll())
			n2 := w.Members[1]
			do("settle", "cut n2", "pass 1h", "fill n1 10 size=10000", "settle")
			n2.Hold = true // it fetches the snapshot, but has not checked it yet
			do("heal", "settle")
			require.Len(t, n2.Work, 1)

			switch mishap {
			case "damaged":
				n2.Disk.Flip(snapshot.Received, 500, 0)
			case "new leader":
				do("promote n3", "deliver n3 n2")
			}
			n2.Hold = false
			for range 10 {
				do("pass 10s", "settle")
			}
			require.Equal(t, w.Leader().Log.Last().String(), n2.Log.Last().String(), "n2 has %v", n2.Disk.Names())
		})
	}
}
