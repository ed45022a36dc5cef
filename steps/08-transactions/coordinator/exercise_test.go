package coordinator_test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"
	"text/tabwriter"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/coordinator"
	"zeyrho/steps/08-transactions/mvcc"
)

// The page of exercise 8.3 shows the output of this file's examples.

func Example_settle() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "the primary answers\tthe participant is sent\tSettle returns")
	for _, row := range []struct {
		answer string
		err    error
	}{
		{"nil", nil}, {"a *mvcc.Conflict", &mvcc.Conflict{}}, {"any other error", kv.ErrUnknown},
	} {
		participant := new(clerk)
		returns := "nil"
		if coordinator.Settle(context.Background(), &clerk{says: row.err}, participant, "T") != nil {
			returns = "an error"
		}
		told := cmp.Or(strings.Trim(fmt.Sprint(participant.asked), "[]"), "nothing")
		fmt.Fprintf(w, "%s\t%s\t%s\n", row.answer, told, returns)
	}
	// Output:
	// the primary answers   the participant is sent   Settle returns
	// nil                   abort                     nil
	// a *mvcc.Conflict      commit                    nil
	// any other error       nothing                   an error
}
