package members_test

import (
	"fmt"
	"os"
	"strings"
	"text/tabwriter"

	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/steps/07-failover/members"
	"zeyrho/steps/07-failover/store"
)

// The page of exercise 7.2 shows the output of this file's examples.

func ExampleMajority() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "voters\tthese say yes\treturns")
	for _, row := range []struct {
		voters int
		yes    []string
	}{
		{3, []string{"n1", "n2"}},
		{3, []string{"n1", "a learner"}},
		{3, []string{"n1", "n2 with a new disk"}},
		{4, []string{"n1", "n2"}},
	} {
		world := cluster07.New(row.voters, store.Config{})
		if err := world.StartAll(); err != nil {
			panic(err)
		}
		for range row.voters {
			world.Settle()
		}
		m := world.Nodes[1].Members
		n1, n2 := m.Voters()[0], m.Voters()[1]
		disks := map[string]members.Voter{"n1": n1, "n2": n2, "a learner": {ID: 9, Disk: 9}, "n2 with a new disk": {ID: n2.ID, Disk: n2.Disk + 1}}

		var some []members.Voter
		for _, name := range row.yes {
			some = append(some, disks[name])
		}
		fmt.Fprintf(w, "%d\t%s\t%t\n", len(m.Voters()), strings.Join(row.yes, ", "), m.Majority(some))
	}
	// Output:
	// voters   these say yes            returns
	// 3        n1, n2                   true
	// 3        n1, a learner            false
	// 3        n1, n2 with a new disk   false
	// 4        n1, n2                   false
}
