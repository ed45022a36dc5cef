package mvcc_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// The pages of exercises 8.1 and 8.2 show the output of this file's examples.

func Example_readSnapshots() {
	l := newLog()
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "the call\tgives")
	for _, value := range []string{"10", "20", "30"} {
		fmt.Fprintf(w, "put alice %s\tversion %d\n", value, l.do(kv.Put("alice", []byte(value))))
		if value != "20" {
			fmt.Fprintf(w, "KeepSnapshot()\t%d\n", l.KeepSnapshot())
		}
	}
	for _, v := range []kv.Version{2, 3, 4} {
		gives := "nil"
		if then := l.At(v); then != nil {
			gives = "a map in which alice is " + string(then.Get("alice").Value)
		}
		fmt.Fprintf(w, "At(%d)\t%s\n", v, gives)
	}
	// Output:
	// the call         gives
	// put alice 10     version 2
	// KeepSnapshot()   2
	// put alice 20     version 3
	// put alice 30     version 4
	// KeepSnapshot()   4
	// At(2)            a map in which alice is 10
	// At(3)            nil
	// At(4)            a map in which alice is 30
}

// doctors returns a map with doctor/alice at version 2 and doctor/bob at 3, after some further commands.
func doctors(since string) *log {
	l := newLog()
	l.do(kv.Put("doctor/alice", nil))
	l.do(kv.Put("doctor/bob", nil))
	for command := range strings.SplitSeq(since, ", ") {
		switch verb, key, _ := strings.Cut(command, " "); verb {
		case "put":
			l.do(kv.Put(key, nil))
		case "delete":
			l.do(kv.Delete(key))
		}
	}
	return l
}

func Example_conflict() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "since then\tKeys")
	for _, since := range []string{"put nurse/dave", "put doctor/alice", "put doctor/bob", "delete doctor/bob"} {
		keys := "Conflict returns nil"
		txn := mvcc.Txn{If: map[string]kv.Version{"doctor/alice": 2, "doctor/bob": 3}, Delete: []string{"doctor/alice"}}
		if c := doctors(since).Conflict(txn); c != nil {
			keys = fmt.Sprint(c.Keys)
		}
		fmt.Fprintf(w, "%s\t%s\n", since, keys)
	}
	// Output:
	// since then          Keys
	// put nurse/dave      Conflict returns nil
	// put doctor/alice    map[doctor/alice:4]
	// put doctor/bob      map[doctor/bob:4]
	// delete doctor/bob   map[doctor/bob:0]
}

func Example_rangeUnchanged() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "since then\treturns")
	for _, since := range []string{"put nurse/dave", "put doctor/carol", "put doctor/bob", "delete doctor/bob", "delete doctor/bob, put doctor/carol"} {
		txn := mvcc.Txn{At: 3, Ranges: []mvcc.Range{{Prefix: "doctor/", Count: 2}}}
		fmt.Fprintf(w, "%s\t%t\n", since, doctors(since).Conflict(txn) == nil)
	}
	// Output:
	// since then                            returns
	// put nurse/dave                        true
	// put doctor/carol                      false
	// put doctor/bob                        false
	// delete doctor/bob                     false
	// delete doctor/bob, put doctor/carol   false
}

func TestAConflictNamesEveryKeyThatHasChanged(t *testing.T) {
	txn := mvcc.Txn{If: map[string]kv.Version{"doctor/alice": 2, "doctor/bob": 3, "doctor/carol": 0, "doctor/erin": 0}}
	var got map[string]kv.Version
	if c := doctors("put doctor/alice, delete doctor/bob, put doctor/carol").Conflict(txn); c != nil {
		got = c.Keys
	}
	want := map[string]kv.Version{"doctor/alice": 4, "doctor/bob": 0, "doctor/carol": 6}
	if !maps.Equal(got, want) {
		t.Fatalf("Three of the four keys that the transaction saw have changed. Keys should be %v, and is %v.", want, got)
	}
}

func TestAConflictNamesEveryRangeThatHasChangedOnce(t *testing.T) {
	doctor, nurse, porter := mvcc.Range{Prefix: "doctor/", Count: 2}, mvcc.Range{Prefix: "nurse/"}, mvcc.Range{Prefix: "porter/"}
	for _, scans := range [][]mvcc.Range{
		{doctor, nurse, porter},
		{porter, doctor, nurse},
		{doctor, nurse, doctor, nurse},
	} {
		var got, scanned []string
		if c := doctors("put doctor/carol, put nurse/dave").Conflict(mvcc.Txn{At: 3, Ranges: scans}); c != nil {
			got = slices.Sorted(slices.Values(c.Ranges))
		}
		for _, r := range scans {
			scanned = append(scanned, r.Prefix)
		}
		if want := []string{"doctor/", "nurse/"}; !slices.Equal(got, want) {
			t.Fatalf("A transaction scanned %v, and then a doctor and a nurse were added. Ranges should name %v, once each, and names %v.", scanned, want, got)
		}
	}
}
