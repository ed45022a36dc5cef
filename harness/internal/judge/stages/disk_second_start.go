package stages

import (
	"bytes"
	"net/netip"
	"os"
	"path/filepath"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/cases/workload"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/judge/program"
	"zeyrho/harness/internal/rig"
)

// secondStartTest starts a store that is running already. The copy gets the same PORT, so it does not matter
// whether a store takes a lock first or its port.
func secondStartTest() Test {
	return Test{
		Name: "second-start",
		Asks: "Somebody starts the store again while it is writing: does the copy leave the log alone?",
		Run:  startTwice, Ending: NoEnding,
		Checkers: []check.Checker{workload.AnsweredWithoutFaults, check.Witness(copyChecker)},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				copyChecker: "The copy can't tell a write that is under way from a torn tail, so it mustn't open the log at all. Lock DIR first, or listen on PORT first, and exit if that fails. " +
					"Otherwise, starting a node twice by mistake can erase acknowledged writes. See piece 5 of Build 04.",
			},
		},
	}
}

const copyChecker = "copy"

// startTwice cannot catch the store in the middle of a write. So it pauses the store, and takes the end off its
// last line.
func startTwice(r *rig.Run) {
	s := r.TheServer()
	log, found := writeTextLog(r, func() { r.Must(s.Process.Stop()) })
	defer s.Kill()
	if !found {
		return
	}
	const unwritten = 10 // bytes
	halfWritten := log.data[:len(log.data)-unwritten]
	r.Must(os.Truncate(log.path, int64(len(halfWritten))))
	r.RecordFault("store", "paused, as if in the middle of its last write; a copy is started with the same PORT and DIR")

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
	r.Until("", func() bool { return second.Ended() || !isUntouched() }) // a copy may also wait for its turn
	r.ExitIfAborted()
	second.Kill()
	r.Expect(copyChecker, isUntouched(), "your store was paused in the middle of a write to %s, and started a second time with the same PORT and DIR. The copy has changed that file, which the first one would go on writing",
		filepath.Base(log.path))
}
