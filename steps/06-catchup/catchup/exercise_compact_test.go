package catchup_test

import (
	"testing"
	"time"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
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
			w := atRest(2, 1, c.keep)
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

func TestWhereTheLogIsCutForSeveralFollowers(t *testing.T) {
	const dead = 0
	for _, c := range []struct {
		matches [3]uint64
		cut     uint64
	}{
		{[3]uint64{40, 60, 80}, 40},
		{[3]uint64{80, 40, 60}, 40},
		{[3]uint64{60, 80, 40}, 40},
		{[3]uint64{60, 1, 80}, 30},
		{[3]uint64{dead, 80, 60}, 60},
		{[3]uint64{60, 80, dead}, 60},
	} {
		world := atRest(4, 1, 10)
		n1 := world.Members[0]
		for i, match := range c.matches {
			if match == dead {
				world.Stop(world.Members[i+1], script.Kept)
			}
		}
		world.Pass(time.Minute)
		world.Settle()
		world.Cuts = [][2]node.ID{{1, 2}, {1, 3}, {1, 4}}
		world.Turn(n1, script.Fill(29, 100)...)
		world.Settle()

		acknowledge := func() {
			for i, f := range n1.Replication.Followers {
				f.MatchIndex = c.matches[i]
			}
		}
		world.Turn(n1, append(script.Fill(70, 100), acknowledge)...)
		world.Settle()
		if cut := n1.Log.First() - 1; cut != c.cut {
			t.Fatalf("The snapshot is of entry 100, the previous one of 30, and Keep is 10. Three followers have got to %v, where 0 stands for a dead one.\n"+
				"n1 cut its log at %d, and should have at %d. The live follower that is furthest behind decides, wherever it is in the list.", c.matches, cut, c.cut)
		}
	}
}
