package stages

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/workload"
)

// diskFullTest fills the disk in the middle of a write, leaving half of the write behind. The
// store may exit because of that, but it must start again once there is space.
func diskFullTest() Test {
	return Test{
		Name: "disk-full",
		Asks: "The disk fills up in the middle of a write: does the store restart, and are later writes durable?",
		Run:  fillDisk, NeedsLittleData: true,
		Checkers: []check.Checker{
			workload.AnsweredWithoutFaults, workload.Liveness(3), check.Coverage(check.Need{OK: 100, Faults: []string{"no file may grow"}}),
		},
	}
}

// fillDisk leaves the test open if the store never ran into the limit.
func fillDisk(r *rig.Run) {
	if !cases.FullDisk(r, func(s *rig.Server, size int) { limitFileSize(r, s, size) }) {
		r.Must(fmt.Errorf("to imitate a full disk, the harness allows no file beyond %d KiB. Your store accepted every write, even of a larger value, so its disk was never full", cases.FileSizeLimit>>10))
	}
}

// limitFileSize restarts the store with a limit on the size of its files. Unlike a full disk, the limit
// also forbids writing far into a file that exists, so a store with large files may not start. That
// is not its fault: it starts without the limit and gets it while it runs.
func limitFileSize(r *rig.Run, s *rig.Server, size int) {
	s.Kill()
	s.FileLimitBlocks = size / 512
	s.Launch()
	if comesUp(r, s) {
		s.AwaitReady()
		return
	}
	r.Note(s.Name, "it does not start under the limit, so it gets the limit while it runs")
	cases.RestartWithLimit(s, 0)
	if err := s.Process.LimitFiles(size); err != nil {
		r.Must(fmt.Errorf("to imitate a full disk, the harness allows no file beyond %d KiB. Your store does not start like that, perhaps because it needs larger files, and %w", cases.FileSizeLimit>>10, err))
	}
}

// comesUp waits until a store that has just been started serves a read, and reports whether it did.
func comesUp(r *rig.Run, s *rig.Server) (served bool) {
	r.HoldsWithin(r.WaitLimit(), func() bool {
		served = r.Curl(curl.Ping(), s.Addr).OK()
		return served || s.Process.Ended()
	})
	return served
}

// noteRealFullDisk records that the disk is full without the harness's doing, if it is. Another run may have freed some
// space since, so the store's word counts too: the harness's own limit gives another error.
func (a *adapter) noteRealFullDisk() {
	r := a.run
	complains := func(p *real.Process) bool {
		return strings.Contains(strings.ToLower(p.Stderr()), syscall.ENOSPC.Error())
	}
	if lacksSpace(r.Dir) || slices.ContainsFunc(r.Processes(), complains) {
		text := fmt.Sprintf("the disk that holds %s is full. Free some space, or name another folder with -dir", a.Dir)
		r.Rec.Event(history.Event{Kind: history.Note, Code: cause.DiskFull, Text: text})
	}
}

// lacksSpace reports whether a file of the size of cases.FileSizeLimit does not fit into dir.
func lacksSpace(dir string) bool {
	f, err := os.CreateTemp(dir, "space-")
	if err == nil {
		_, err = f.Write(make([]byte, cases.FileSizeLimit))
		err = errors.Join(err, f.Close(), os.Remove(f.Name()))
	}
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}
