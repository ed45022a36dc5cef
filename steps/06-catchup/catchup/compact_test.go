package catchup_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster06"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/store"
)

// The hints of exercise 6.2 go by the names of these subtests.
func TestWhereTheLogIsCut(t *testing.T) {
	for _, c := range []struct {
		name      string
		keep      uint64
		silence   time.Duration // since n2, which has only entry 1, last answered
		snapshots []int         // how many entries are written before each
		cut       uint64
		why       string
	}{
		{"live", 0, 0, []int{30}, 1, "n2 is alive and has only entry 1. Without the later entries, it needs the whole snapshot"},
		{"dead", 0, time.Minute, []int{30}, 31, "n2 has been silent for a minute, and a dead follower must not hold on to the log"},
		{"slow", 0, 0, []int{30, 100}, 31, "n2 is alive and has only entry 1. The entries after the previous snapshot stay for it, and the earlier ones go"},
		{"keep", 5, time.Minute, []int{30}, 26, "Keep is 5, and that many entries always stay"},
		{"short", 100, time.Minute, []int{30}, 0, "Keep is 100, which is more than the whole log"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var config store.Config
			config.Replication.Acks, config.Catchup.Every, config.Catchup.Keep = 1, 1000, c.keep
			w := cluster06.New(2, config)
			require.NoError(t, w.StartAll())
			w.Settle()
			w.Cuts = [][2]node.ID{{1, 2}}
			w.Now += c.silence

			n1 := w.Members[0]
			log := n1.Log
			for _, entries := range c.snapshots {
				w.Turn(n1, script.Fill(entries, 100)...)
				w.Settle()
			}
			if cut := log.First() - 1; cut != c.cut {
				t.Fatalf("After its snapshot of entry %d, n1 cut its log at %d, and should have at %d: %s.", log.Last().Index, cut, c.cut, c.why)
			}
		})
	}
}
