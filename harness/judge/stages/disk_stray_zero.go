package stages

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

// strayZeroTest damages a log of the kind that the pages describe. Only in such a log can one zero be told from
// a torn write.
func strayZeroTest() Test {
	return Test{
		Name: "stray-zero",
		Asks: "Disk corruption zeroes one byte of an early log entry: does the store stop, rather than drop the later entries?",
		Run:  damageLog, Ending: NoEnding,
		Checkers: []check.Checker{workload.AnsweredWithoutFaults, check.Witness(damageChecker), check.Witness(holeChecker)},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				damageChecker: "Only the end of a log can be torn. A sector that was never written is zeros up to its end, so a single zero is damage. Stop at a line that you cannot read: it may be an acknowledged write, and so may all the later ones.",
				holeChecker: "Your store did not truncate the log at a zero elsewhere in a sector, so it seems to check only where a hole ends. One damaged byte in 512 then erases the rest of the log. " +
					"Check where the zeros begin, too: a hole begins at the start of a sector or of a line, and has nothing but zeros up to the sector's end. See task 4 of Build 04.",
			},
		},
	}
}

const (
	damageChecker = "damage"
	holeChecker   = "hole"
)

// textLog is a file of a store with one line of JSON for each entry.
type textLog struct {
	path string
	data []byte
	keys []string // of the acknowledged writes, in order
}

// writeTextLog makes a few writes that fill several sectors, calls halt, and reads the store's log.
// If the store has no such log, it marks the test as skipped and reports false.
func writeTextLog(r *rig.Run, halt func()) (log textLog, found bool) {
	const writes, padding = 12, 200
	var keys []string
	r.Load("warm-up", 1, func(w *rig.Worker) {
		for i := range writes {
			keys = append(keys, fmt.Sprint("k", i+1))
			w.Require(w.Put(keys[i], w.Value()+strings.Repeat(".", padding), nil))
		}
	})
	halt()
	path, lines := cases.FindJSONLines(r.TheServer().Dir)
	if len(lines) < writes {
		r.Rec.Event(history.Event{Kind: Absent, Text: "log with one line of JSON for each entry"})
		return log, false
	}
	return textLog{path, bytes.Join(lines, nil), keys}, true
}

// lineAt returns the number of the line that holds an offset, from 1.
func (l textLog) lineAt(offset int) int { return bytes.Count(l.data[:offset], []byte("\n")) + 1 }

func (l textLog) lineCount() int { return l.lineAt(len(l.data) - 1) }

// offsetInsideLine returns the first offset that is this far into a sector, and neither begins nor ends a line.
// It leaves out the first sector and the last line.
func (l textLog) offsetInsideLine(intoSector int) (offset int, found bool) {
	lastLine := bytes.LastIndexByte(l.data[:len(l.data)-1], '\n')
	for offset = cases.SectorSize + intoSector; offset < lastLine; offset += cases.SectorSize {
		if l.data[offset-1] != '\n' && l.data[offset] != '\n' {
			return offset, true
		}
	}
	return 0, false
}

// damageLog tries a zero in the middle of a sector, at its start, and at its end, each in an otherwise whole log.
func damageLog(r *rig.Run) {
	log, found := writeTextLog(r, r.TheServer().Kill)
	if !found {
		return
	}
	for _, zero := range []struct {
		intoSector     int
		place, checker string
	}{
		{cases.SectorSize / 2, "in the middle", damageChecker},
		{0, "at the start", damageChecker},
		{cases.SectorSize - 1, "at the end", holeChecker},
	} {
		offset, found := log.offsetInsideLine(zero.intoSector)
		if !found {
			recordUntested(r, "your log is too short for a zero "+zero.place+" of a sector")
			continue
		}
		lost := keyLostTo(r, log, offset)
		r.Expect(zero.checker, lost == "", "line %d of the %d in %s has one zero in it, %s of a sector. Your store started anyway, and answers 404 for %s, which it had acknowledged",
			log.lineAt(offset), log.lineCount(), filepath.Base(log.path), zero.place, lost)
		if lost != "" {
			return
		}
	}
}

// keyLostTo starts the store with a zero at an offset of its log. It returns the key of the latest write that the
// store denies, or "".
func keyLostTo(r *rig.Run, log textLog, offset int) string {
	a, s := adapterOf(r), r.TheServer()
	s.Kill()
	damaged := bytes.Clone(log.data)
	damaged[offset] = 0
	a.files.closeFiles() // so that the store is not blamed for this change
	r.Must(os.WriteFile(log.path, damaged, 0o644))
	r.RecordFault("store", fmt.Sprintf("kill -9; byte %d of %s, in line %d of %d, becomes a zero", offset, filepath.Base(log.path), log.lineAt(offset), log.lineCount()))

	spec := a.ServerSpec(s)
	spec.MayEnd, spec.Prints = true, nil // it may exit, and its traceback is no mistake
	s.Process = a.run.Launch(spec)
	for _, key := range slices.Backward(log.keys) {
		switch awaitStatus(s, key) {
		case http.StatusNotFound:
			return key
		case http.StatusServiceUnavailable: // it has stopped serving, and each further key would cost another wait
			return ""
		}
	}
	return ""
}

// awaitStatus reads a key, and returns the status, or 0 if the server has exited. It takes a 503 only after a full wait.
func awaitStatus(s *rig.Server, key string) int {
	if s.Process.Ended() {
		return 0
	}
	r := s.R
	var answer curl.Reply
	err := r.Until("an answer or an exit", func() bool {
		answer = r.Curl(curl.Request{Method: http.MethodGet, Path: curl.KeyPath(key)}, s.Addr)
		return s.Process.Ended() || answer.Err == nil && answer.StatusCode != http.StatusServiceUnavailable
	})
	if answer.Err != nil {
		r.Must(err)
		return 0
	}
	return answer.StatusCode
}
