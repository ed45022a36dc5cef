package host

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// smallHeap is a size of the live heap, in bytes. Below it, paceGarbage sets GOGC to 400 instead of Go's
// default of 100, so that the garbage collector runs less often.
const smallHeap = 8 << 20

// paceGarbage sets GOGC: how much garbage may pile up before the next collection, as a percentage of the live data.
// It schedules itself to run again after each collection. Its argument is the percentage that the previous run set.
//
// By default, Go collects garbage when the heap has doubled. While a node has little data, that happens
// hundreds of times a second, and a leader with many clients spends a quarter of its time collecting. So
// while there is less than 8 MiB of live data, we let the heap grow fivefold between collections. That
// costs up to 30 MiB of memory. With more live data, Go's default applies.
//
// debug.SetMemoryLimit would not do: a node with more data than the limit would do little but
// collect.
func paceGarbage(before int) {
	if os.Getenv("GOGC") != "" { // the user has set the percentage, so leave it alone
		return
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)

	percent := 100
	if live[0].Value.Uint64() < smallHeap {
		percent = 400
	}
	if percent != before { // call SetGCPercent only if the percentage has changed, because each call pauses all goroutines
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*byte), paceGarbage, percent)
}
