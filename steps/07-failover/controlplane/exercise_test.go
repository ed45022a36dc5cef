package controlplane_test

import (
	"fmt"
	"os"
	"slices"
	"text/tabwriter"
	"time"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/members"
)

// The page of exercise 7.4 shows the output of this file's examples.

// isElected reports whether a new plane accepts n2 as the leader of three voters. logs holds the last
// index of each server that reports.
func isElected(mode controlplane.Mode, logs map[node.ID]uint64, diskOfN2 uint64) bool {
	return isElectedAmong(3, mode, logs, diskOfN2)
}

func isElectedAmong(n node.ID, mode controlplane.Mode, logs map[node.ID]uint64, diskOfN2 uint64) bool {
	env := script.New(1, script.Recipe{}).Members[0]
	env.World.Now = time.Second
	plane := controlplane.NewPlane(&node.Replica{Env: env}, &node.Outbox{}, controlplane.Config{Mode: mode})

	old := node.Term(0).Next(1)
	var voters []members.Voter
	for id := node.ID(1); id <= n; id++ {
		voters = append(voters, members.Voter{ID: id, Disk: uint64(id)})
	}
	for _, voter := range slices.Concat(voters[2:], []members.Voter{{ID: 2, Disk: diskOfN2}}) {
		if last, reports := logs[voter.ID]; reports {
			plane.Handle(node.Message{From: voter.ID, Body: controlplane.Report{
				Term: old.Next(2), Leads: voter.ID == 2, Last: node.Position{Index: last, Term: old},
				Disk: voter.Disk, ClusterID: "ours", Voters: voters, Heard: env.Now(),
			}})
		}
	}
	return plane.Term == old.Next(2)
}

func Example_elects() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "mode\tn2's log ends at\tn3's log ends at\tn2's disk\treturns")
	for _, row := range []struct {
		mode controlplane.Mode
		logs map[node.ID]uint64
		disk string
	}{
		{controlplane.Longest, map[node.ID]uint64{2: 9, 3: 8}, "the same"},
		{controlplane.Longest, map[node.ID]uint64{2: 8, 3: 9}, "the same"},
		{controlplane.Longest, map[node.ID]uint64{2: 9}, "the same"},
		{controlplane.Any, map[node.ID]uint64{2: 8, 3: 9}, "the same"},
		{controlplane.Any, map[node.ID]uint64{2: 9, 3: 8}, "a new one"},
	} {
		n3 := "no report"
		if last, reports := row.logs[3]; reports {
			n3 = fmt.Sprint(last)
		}
		disk := map[string]uint64{"the same": 2, "a new one": 7}[row.disk]
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%t\n", row.mode, row.logs[2], n3, row.disk, isElected(row.mode, row.logs, disk))
	}
	// Output:
	// mode      n2's log ends at   n3's log ends at   n2's disk   returns
	// longest   9                  8                  the same    true
	// longest   8                  9                  the same    false
	// longest   9                  no report          the same    false
	// any       8                  9                  the same    true
	// any       9                  8                  a new one   false
}
