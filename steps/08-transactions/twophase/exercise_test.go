package twophase_test

import (
	"fmt"
	"os"
	"strings"
	"text/tabwriter"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/twophase"
)

// The page of exercise 8.5 shows the output of this file's examples.

// requests holds the JSON of each request for a transaction that writes zoe. "commit with a share" is the
// commit that goes to the primary, with its writes. The others go to a participant.
var requests = map[string]string{
	"prepare":             `{"id":"T","do":"prepare","primary":"a","txn":{"if":{"zoe":0},"put":{"zoe":"10"}}}`,
	"commit":              `{"id":"T","do":"commit"}`,
	"commit with a share": `{"id":"T","do":"commit","txn":{"if":{"zoe":0},"put":{"zoe":"10"}}}`,
	"abort":               `{"id":"T","do":"abort"}`,
}

// printOutcomes prints what a group does with each list of requests.
func printOutcomes(lists ...string) {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "the requests\tthe last one's answer\tzoe is written\tzoe is locked")
	for _, list := range lists {
		m := twophase.NewMap(tree.New())
		var r kv.Result
		for request := range strings.SplitSeq(list, ", ") {
			p, err := twophase.Parse([]byte(requests[request]))
			if err == nil {
				r, err = m.Change(m.Applied()+1, p.Record())
			}
			if err != nil {
				panic(err)
			}
		}
		says, _, _ := strings.Cut(answer(r), ",")
		fmt.Fprintf(w, "%s\t%s\t%t\t%t\n", list, says, m.Get("zoe").Exists(), len(m.Open) > 0)
	}
}

func Example_prepare() {
	printOutcomes("prepare", "prepare, prepare", "abort, prepare", "commit with a share", "abort, commit with a share")
	// Output:
	// the requests                 the last one's answer   zoe is written   zoe is locked
	// prepare                      yes                     false            true
	// prepare, prepare             yes                     false            true
	// abort, prepare               no                      false            false
	// commit with a share          yes                     true             false
	// abort, commit with a share   no                      false            false
}

func Example_end() {
	printOutcomes("prepare, commit", "prepare, commit, commit", "prepare, abort", "prepare, abort, commit", "prepare, commit, abort", "abort")
	// Output:
	// the requests              the last one's answer   zoe is written   zoe is locked
	// prepare, commit           yes                     true             false
	// prepare, commit, commit   yes                     true             false
	// prepare, abort            yes                     false            false
	// prepare, abort, commit    no                      false            false
	// prepare, commit, abort    no                      true             false
	// abort                     yes                     false            false
}
