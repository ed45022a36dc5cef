package cases

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

// destroyDisk kills the server and removes its directory for good. A new server takes its place.
func destroyDisk(r *rig.Run) {
	LoadWithFault(r, 4, 1, 100, rig.Fault{Node: "server", Text: "the server is killed, and its directory is gone; a new one starts", Do: func() {
		s := r.TheServer()
		s.Kill()
		r.Must(os.RemoveAll(s.Dir))
		s.Start()
	}})
}

// FileSizeLimit is the size at which a file cannot grow, in bytes.
const FileSizeLimit = 100 << 10

// SectorSize is the unit that a disk writes as a whole.
const SectorSize = 512

// FullDisk has workers write until the server's files reach a size limit set by the operating
// system. To the server, that looks like a full disk. Then it is killed and restarted without the
// limit. limit must leave the server running under a limit of size bytes. FullDisk reports whether the
// server ran into it.
func FullDisk(r *rig.Run, limit func(s *rig.Server, size int)) (felt bool) {
	const workers = 3
	r.Load("warm-up", workers, workload.MixedOps(20, workload.Keys(4)))
	s := r.TheServer()
	r.RecordFault(cause.Disk, "no file may grow beyond 100 KiB")
	limit(s, FileSizeLimit)
	r.TryLoad(cause.PhaseFaults, workers, largeValueLoad(r.Scaled(60)))
	written := append(workload.Keys(4), "next")
	putTooLarge := func(key string) {
		r.PutOnce(rig.OpTimeout, s.Addr, key, check.MakeValue(0, len(written), 2*FileSizeLimit))
		written = append(written, key)
	}
	if !s.Process.Ended() { // its files may stay small, or it was slow
		putTooLarge("large")
	}
	felt = hitFileLimit(r)
	checkRefusals(r)
	r.ExitIfAborted()
	if limitFellBetweenEntries(s.Dir) {
		r.Note(s.Name, "the limit did not tear an entry, so it is raised by one sector")
		limit(s, FileSizeLimit+SectorSize)
		putTooLarge("larger")
	}
	RestartWithLimit(s, 0)
	r.Load("room again", 1, func(w *rig.Worker) { w.Put("next", w.Value(), nil) })
	workload.CheckLiveness(r, workers)
	r.KillAndRestart() // the file may have ended in half an entry, with the next entry written after it
	r.ReadBack(written...)
	return felt
}

// limitFellBetweenEntries reports whether dir has a log of JSON lines that ends exactly at FileSizeLimit, with a whole line.
func limitFellBetweenEntries(dir string) bool {
	_, lines := FindJSONLines(dir)
	log := bytes.Join(lines, nil)
	return len(log) == FileSizeLimit && bytes.HasSuffix(log, []byte("\n"))
}

// hitFileLimit reports whether the server has ended or failed a request since its files were limited.
func hitFileLimit(r *rig.Run) bool {
	failed := func(op history.Op) bool { return op.Phase == cause.PhaseFaults && op.Outcome != history.OK }
	return r.TheServer().Process.Ended() || slices.ContainsFunc(r.Rec.History().Ops, failed)
}

// RestartWithLimit kills the server and restarts it with a limit on the size of its files. 0 means
// no limit.
func RestartWithLimit(s *rig.Server, size int) {
	s.FileLimitBlocks = size / 512
	s.R.KillAndRestart()
}

// largeValueLoad is like workload.MixedOps, with 4 KiB values that soon fill a disk. A server may then exit. Or it may
// answer 503, so that every write is retried for a long time; in that case it switches to reads.
func largeValueLoad(n int) func(*rig.Worker) {
	return func(w *rig.Worker) {
		w.Pad = 4 << 10
		step := workload.MixedStep(w, workload.Keys(4))
		for i := 0; w.HasMoreWork(i, n); i++ {
			switch s := w.R.TheServer().Process; {
			case s.MayEnd && s.Ended():
				return
			case s.MayEnd && w.R.HadSetback():
				if w.Get(workload.Keys(4)[i%4]).Outcome != history.OK {
					return // it serves nobody, which is no worse than if it had exited
				}
			default:
				step(i)
			}
		}
	}
}

// checkRefusals checks what a full store told its clients. Some writes must have been refused for lack
// of space, and nothing may have been refused for any other reason. Unknown outcomes are left to
// other checkers. The store itself must stay alive.
func checkRefusals(r *rig.Run) {
	if s := r.TheServer().Process; s.Ended() {
		r.Expect("full", false, "its file was full, and the server %v", s.Exit())
		return
	}
	refused, other, example := 0, 0, ""
	for _, op := range r.Rec.History().Ops {
		write := op.Kind == history.Put || op.Kind == history.Delete
		switch {
		case op.Phase != cause.PhaseFaults || op.Outcome != history.Fail:
		case write && (strings.Contains(op.Error, "too large") || strings.Contains(op.Error, "disk full")):
			refused++
		default:
			other++
			example = fmt.Sprintf("; a %s: %s", op.Kind, op.Error)
		}
	}
	r.ExpectResult("full", errors.New(example), refused > 0 && other == 0, "%d writes were refused because the file is full, and %d operations for another reason%s", refused, other, example)
}
