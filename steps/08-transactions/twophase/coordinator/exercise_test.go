package coordinator_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"text/tabwriter"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase/coordinator"
)

// The page of exercise 8.3 shows the output of this file's examples.

func Example_settle() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "the primary\tthe participant\tSettle returns")
	for _, row := range []struct {
		state string
		err   error
	}{
		{"has no outcome yet", nil}, {"has committed", &mvcc.Conflict{}}, {"cannot be reached", kv.ErrUnknown},
	} {
		participant := new(recorder)
		returns := "nil"
		if coordinator.Settle(context.Background(), &recorder{says: row.err}, participant, "T") != nil {
			returns = "an error"
		}
		fate := "stays in doubt"
		if participant.asked != nil {
			fate = "is told to " + strings.Trim(fmt.Sprint(participant.asked), "[]")
		}
		fmt.Fprintf(w, "%s\t%s\t%s\n", row.state, fate, returns)
	}
	// Output:
	// the primary          the participant     Settle returns
	// has no outcome yet   is told to abort    nil
	// has committed        is told to commit   nil
	// cannot be reached    stays in doubt      an error
}
