package stages

import (
	"bytes"
	"net/netip"
	"os"
	"path/filepath"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/program"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

// secondStartTest starts a store that is running already. The copy gets the same PORT, so it does not matter
// whether a store takes a lock first or its port.
func secondStartTest() Test {
	return Test{
		Name: "second-start",
		Asks: "A second instance of the store starts while the first is writing: does it leave the log untouched?",
		Run:  startTwice, Ending: NoEnding,
		Checkers: []check.Checker{workload.AnsweredWithoutFaults, check.Witness(copyChecker)},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				copyChecker: "The copy can't tell a write in progress from a torn tail, so it mustn't open the log at all. Lock DIR first and keep that file open, or listen on PORT first, and exit if that fails. " +
					"Otherwise, starting a node twice by mistake can erase acknowledged writes. See task 5 of Build 04.",
			},
		},
	}
}

const copyChecker = "copy"

// startTwice tries a copy while the store is young, and again once it has made enough garbage for a collection.
func startTwice(r *rig.Run) {
	s := r.TheServer()
	defer s.Kill()
	pause := func() { r.Must(s.Process.Stop()) }
	log, found := writeTextLog(r, pause)
	if !found {
		return
	}
	keptOut := keepsCopyOut(r, log)
	r.Expect(copyChecker, keptOut, "your store was paused in the middle of a write to %s, and started a second time with the same PORT and DIR. The copy has changed that file, which the first one would go on writing",
		filepath.Base(log.path))
	if !keptOut {
		return
	}

	r.Must(os.WriteFile(log.path, log.data, 0o644))
	r.Must(s.Process.Continue())
	r.RecordFault("store", "goes on, and its last write is whole")
	const writes, size = 16, 256 << 10
	r.Load("garbage", 1, func(w *rig.Worker) {
		w.Pad = size
		for range writes {
			w.Require(w.Put("large", w.Value(), nil))
		}
	})
	pause()
	path, lines := cases.FindJSONLines(s.Dir)
	if lines == nil {
		recordUntested(r, "after some large writes, your log no longer has one line of JSON for each entry, so the judge started no further copy")
		return
	}
	keptOut = keepsCopyOut(r, textLog{path: path, data: bytes.Join(lines, nil)})
	r.RecordObservation(history.Event{Node: copyChecker, Code: cause.LostLock}, keptOut,
		"at first, a copy with the same PORT and DIR left %s alone. But after your store had taken %d MiB of writes, another copy changed that file",
		filepath.Base(path), writes*size>>20)
}

// keepsCopyOut starts a copy of the paused store, and reports whether that leaves the log alone. The judge cannot
// catch the store in the middle of a write, so it first takes the end off the last line.
func keepsCopyOut(r *rig.Run, log textLog) bool {
	const unwritten = 10 // bytes
	halfWritten := log.data[:max(0, len(log.data)-unwritten)]
	r.Must(os.Truncate(log.path, int64(len(halfWritten))))
	r.RecordFault("store", "paused, as if in the middle of its last write; a copy is started with the same PORT and DIR")

	s := r.TheServer()
	addr, err := netip.ParseAddrPort(s.Addr)
	r.Must(err)
	spec, err := adapterOf(r).program.Spec(r.Ctx, &program.Node{Name: "copy", Dir: s.Dir, Port: int(addr.Port())})
	r.Must(err)
	spec.MayEnd = true
	second := adapterOf(r).run.Launch(spec)
	isUntouched := func() bool {
		now, _ := os.ReadFile(log.path) // a file that is gone has been touched
		return bytes.Equal(now, halfWritten)
	}
	r.HoldsWithin(r.WaitLimit(), func() bool { return second.Ended() || !isUntouched() }) // a copy may also wait for its turn
	second.Kill()
	return isUntouched()
}
