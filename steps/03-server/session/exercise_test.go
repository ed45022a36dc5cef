package session_test

import (
	"errors"
	"fmt"
	"os"
	"text/tabwriter"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
)

// The page of exercise 3.1 shows the output of this file's examples.

func Example_answer() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "Session\tNumber\tSum\tAnswer returns")
	for _, row := range []struct {
		session string
		number  uint64
		sum     uint32
	}{
		{"Alice's", 8, 22}, {"Alice's", 12, 22}, {"Alice's", 7, 11}, {"Alice's", 7, 0},
		{"Alice's", 7, 22}, {"Alice's", 6, 33}, {"unknown", 1, 11},
	} {
		table := session.NewTable("inc", 10)
		sessions := map[string]session.ID{"Alice's": table.Open(1), "unknown": "stranger-1"}
		table.Record(session.Identity{Session: sessions["Alice's"], Number: 7, Sum: 11}, done(40))
		id := session.Identity{Session: sessions[row.session], Number: row.number, Sum: row.sum}
		fmt.Fprintf(w, "%s\t%d\t%d\t%s\n", row.session, row.number, row.sum, answerTo(table, id))
	}
	// Output:
	// Session   Number   Sum   Answer returns
	// Alice's   8        22    fresh
	// Alice's   12       22    fresh
	// Alice's   7        11    done, version 40
	// Alice's   7        0     done, version 40
	// Alice's   7        22    ErrReused
	// Alice's   6        33    ErrSuperseded
	// unknown   1        11    ErrForgotten
}

func Example_record() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "Record is called with\tthen Answer for request 7 returns")
	for _, row := range []struct {
		calls   string
		numbers []uint64
		result  kv.Result
	}{
		{"request 7", []uint64{7}, done(40)},
		{"request 7, then 8", []uint64{7, 8}, done(40)},
		{"request 7, then 6", []uint64{7, 6}, done(40)},
		{"request 7 and the zero Result", []uint64{7}, kv.Result{}},
	} {
		table := session.NewTable("inc", 10)
		alice := table.Open(1)
		for _, number := range row.numbers {
			table.Record(session.Identity{Session: alice, Number: number}, row.result) // without a checksum
		}
		fmt.Fprintf(w, "%s\t%s\n", row.calls, answerTo(table, session.Identity{Session: alice, Number: 7, Sum: 11}))
	}
	// Output:
	// Record is called with           then Answer for request 7 returns
	// request 7                       done, version 40
	// request 7, then 8               ErrSuperseded
	// request 7, then 6               done, version 40
	// request 7 and the zero Result   errNoAnswer
}

func answerTo(table *session.Table, id session.Identity) string {
	r, fresh, err := table.Answer(id)
	switch {
	case fresh:
		return "fresh"
	case err == nil:
		return fmt.Sprintf("%v, version %d", r.Status, r.Version)
	case errors.Is(err, session.ErrForgotten):
		return "ErrForgotten"
	case errors.Is(err, session.ErrSuperseded):
		return "ErrSuperseded"
	case errors.Is(err, session.ErrReused):
		return "ErrReused"
	case errors.Is(err, kv.ErrUnknown):
		return "errNoAnswer"
	}
	return err.Error()
}
