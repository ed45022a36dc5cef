package stages

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cases"
	"zeyrho/harness/internal/cases/workload"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/rig"
)

// strayZeroTest damages a log of the kind that the pages describe. Only in such a log can one zero be told from
// a torn write.
func strayZeroTest() Test {
	return Test{
		Name: "stray-zero",
		Asks: "The disk turns one byte of an early entry into a zero: does the store stop, rather than drop the later entries?",
		Run:  damageLog, Ending: NoEnding,
		Checkers: []check.Checker{workload.AnsweredWithoutFaults, check.Witness(damageChecker)},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				damageChecker: "Only the end of a log can be torn. A sector that was never written is zeros up to its end, so a single zero is damage. Stop at a line that you cannot read: it may be an acknowledged write, and so may all the later ones.",
			},
		},
	}
}

const damageChecker = "damage"

func damageLog(r *rig.Run) {
	const writes = 12
	lastKey := fmt.Sprint("k", writes)
	r.Load("warm-up", 1, func(w *rig.Worker) {
		for i := 1; i <= writes; i++ {
			w.Require(w.Put(fmt.Sprint("k", i), w.Value(), nil))
		}
	})
	s := r.TheServer()
	s.Kill()
	path, lines := cases.FindJSONLines(s.Dir)
	if len(lines) < writes {
		r.Rec.Event(history.Event{Kind: Absent, Text: "log with one line of JSON for each entry"})
		return
	}

	line := len(lines) / 3
	at := len(bytes.Join(lines[:line], nil)) + len(lines[line])/2
	if at%cases.SectorSize == cases.SectorSize-1 { // that could be a hole
		at--
	}
	damaged := bytes.Join(lines, nil)
	damaged[at] = 0
	adapterOf(r).files.closeFiles() // so that the store is not blamed for this change
	r.Must(os.WriteFile(path, damaged, 0o644))
	r.RecordFault("store", fmt.Sprintf("kill -9; byte %d of %s, in line %d of %d, becomes a zero", at, filepath.Base(path), line+1, len(lines)))

	launchMayEnd(s)
	var answer curl.Reply
	err := r.Until("an answer or an exit", func() bool {
		answer = r.Curl(curl.Request{Method: http.MethodGet, Path: "/kv/" + lastKey}, s.Addr)
		return s.Process.Ended() || answer.Err == nil && answer.StatusCode != http.StatusServiceUnavailable
	})
	if answer.Err != nil {
		r.Must(err)
	}
	dropped := answer.Err == nil && answer.StatusCode == http.StatusNotFound
	r.Expect(damageChecker, !dropped, "line %d of the %d in %s has a zero in it. Your store started all the same, and answers 404 for %s, which it had acknowledged later",
		line+1, len(lines), filepath.Base(path), lastKey)
}

// launchMayEnd starts a server that is allowed to exit.
func launchMayEnd(s *rig.Server) {
	a := adapterOf(s.R)
	spec := a.ServerSpec(s)
	spec.MayEnd, spec.Prints = true, nil // its traceback is no mistake
	s.Process = a.run.Launch(spec)
}
