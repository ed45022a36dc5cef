package matrix

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/workload"
)

func monthsOfWrites() Scenario {
	const why = "The log keeps every write for ever, although the store holds few keys. Without log compaction it only grows."
	return Scenario{
		Name: "months-of-writes",
		Asks: cases.MonthsOfWritesAsks,
		Cells: []Cell{
			{
				Column: "02", World: Real, Expect: Fails, FixedBy: "06", Checker: "bounds", Run: fillUp, Flags: []string{"-size", fmt.Sprint(smallFile)}, Checkers: []check.Checker{check.Witness("bounds"), check.Witness("full"), workload.AnsweredWithoutFaults, check.Durable},
				Why: why,
			},
			{
				Column: "04", World: Real, Expect: Fails, FixedBy: "06", Checker: "bounds", Run: writeForMonths, Checkers: []check.Checker{check.Witness("bounds"), check.Witness("kept")},
				Why: why,
			},
		},
	}
}

const smallFile = 1 << 20

// fillUp writes twenty keys over and over until the file is full.
func fillUp(r *rig.Run) {
	live, writes, refused := map[string]int{}, 0, ""
	r.Load("faults", 1, func(w *rig.Worker) {
		for w.Pad = 100; writes < 100_000; writes++ {
			key := fmt.Sprintf("k%d", writes%20)
			op := w.Put(key, w.Value(), nil)
			if op.Outcome != history.OK {
				refused = op.Error
				again := w.Put(key, w.Value(), nil)
				r.ExpectResult("full", errors.New(again.Error), again.Outcome == history.Fail && strings.Contains(again.Error, "full"), "asked again, the full store says: %s", again.Error)
				return
			}
			live[key] = len(key) + len(op.Value)
		}
	})
	if refused != "" && !strings.Contains(refused, "full") {
		r.Must(fmt.Errorf("a put was refused for a reason other than a full file: %s", refused))
	}
	bytes := 0
	for _, n := range live {
		bytes += n
	}
	r.Expect("bounds", refused == "", "after %d writes to %d keys the file of %d bytes is full, although the data takes only %d bytes: %s",
		writes, len(live), smallFile, bytes, refused)
	r.ReadBack()
}

// writeForMonths uses the store as a library, because that is faster. Then it checks how much is on
// the disk.
func writeForMonths(r *rig.Run) {
	ops := 100_000
	if r.Size == rig.Full {
		ops *= 100
	}
	dir := filepath.Join(r.Dir, "months")
	got, broken := driverJSON[driverout.Fill](r, "fill", "-dir", dir, "-ops", fmt.Sprint(ops), "-clients", "250")
	r.ExpectResult("kept", errors.New(broken), broken == "", "%d writes to %d keys, and each key has its last value when the store is reopened %s", got.Writes, got.Keys, broken)
	if broken != "" {
		return
	}
	used := r.SizeOf(dir)
	r.Rec.Sample("disk", "bytes", float64(used))
	r.Expect("bounds", used <= 10*got.Live+4<<20 && got.Entries <= 20*uint64(got.Keys),
		"after %d writes to %d keys the disk holds %d KiB for %d KiB of data, and a restart reads %d entries: %.0f per key. The limits are 10 times the data plus 4 MiB, and 20 entries per key",
		got.Writes, got.Keys, used>>10, got.Live>>10, got.Entries, float64(got.Entries)/float64(got.Keys))
}

func manyKeys() Scenario {
	cells := forColumns(feature.Columns(), Cell{
		World: Real, Expect: Fails, FixedBy: "06", Checker: "pages", Checkers: []check.Checker{check.Witness("pages"), check.Witness("crash")},
		Why: "The map has no order: listing a single page means looking at every key.", Run: measureListing,
	})
	return Scenario{Name: "many-keys", Asks: "The store holds ten times as many keys: does it take longer to list one page of them?", Cells: cells}
}

// measureListing uses the step's store as a library. Writing this many keys through requests would take longer
// than anything else in the matrix.
func measureListing(r *rig.Run) {
	const keys = 2_000
	began := time.Now()
	took, broken := driverJSON[driverout.Pages](r, "pages", "-column", column(r), "-dir", r.Dir, "-ops", fmt.Sprint(keys))
	r.ExpectResult("crash", errors.New(broken), broken == "", "%s", cmp.Or(broken, "both stores were listed"))
	if broken == "" {
		r.ExpectInTime("pages", began, took[1] < 3*took[0], "a page of ten keys takes %v with %d keys in the store, and %v with %d",
			took[0].Round(100*time.Nanosecond), keys, took[1].Round(100*time.Nanosecond), 10*keys)
	}
}

// checkMemory records a process's memory use, and whether it is within limit bytes.
func checkMemory(r *rig.Run, p *real.Process, limit int64) {
	if rss, ok := p.RSS(); ok {
		r.Rec.Sample(p.Name, "rss", float64(rss))
		r.Expect("bounds", rss <= limit, "memory of the %s: %d MiB, the bound is %d MiB", p.Name, rss>>20, limit>>20)
	}
}
