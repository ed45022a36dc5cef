package matrix

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/workload"
)

func powerLoss() Scenario {
	why := "Nothing was ever synced to a disk, so any acknowledged write may be gone when the power comes back."
	memory := func(r *rig.Run) {
		r.Note("", "after a power loss, the disk holds what was synced: for this step, nothing")
		cases.LoadWithKills(r, 1, 1, 100)
	}
	durable := []check.Checker{check.Durable}
	return Scenario{
		Name: "power-loss",
		Asks: "The power fails: is every acknowledged write still there?",
		Cells: []Cell{
			{Column: "01", World: Sim, Expect: Fails, FixedBy: "04", Checker: "durability", Why: why, Run: memory, Checkers: durable},
			{
				Column: "02", World: Sim, Expect: Fails, FixedBy: "04", Checker: "durability", Run: cutMappedPower, Flags: []string{"-size", fmt.Sprint(4 << 20)}, Checkers: []check.Checker{check.Witness("durability")},
				Why: "A mapped file outlives its processes, but not a power failure: each of its pages may be new, old or somewhere in between.",
			},
			{Column: "03", World: Sim, Expect: Fails, FixedBy: "04", Checker: "durability", Why: why, Run: memory, Checkers: durable},
			journalCell("power-loss", Pass, "durability"),
		},
	}
}

// cutMappedPower cuts step 02's power. Its file was filled with zeros when it was created, and nothing
// has been synced since. So after a power loss, each page may be in any state that it has ever been
// in.
func cutMappedPower(r *rig.Run) {
	const workers = 3
	var film real.Film
	shoot := func() { r.Must(film.Shoot(sharedFile(r))) }
	each := r.Scaled(100)
	shoot()
	r.Load("faults", workers, workload.LogFillingWrites(each), workload.SpreadFaults(r, 10, workers*each, rig.Fault{Node: "disk", Text: "the kernel may write any page back", Do: shoot})...)
	shoot()
	r.Note("disk", "the power fails; %d pages of the file may be old or new", film.Changed())
	checkImages(r, &film)
}

// checkImages starts the store on images of the file that a power loss could leave behind. It counts
// how many are refused, how many have lost acknowledged writes, and how many are intact.
func checkImages(r *rig.Run, film *real.Film) {
	const images = 12
	acked, file := r.Rec.History(), filepath.Join(r.Dir, "image.kv")
	var refused, lost, whole int
	example := ""
	for range images {
		r.Must(film.Develop(r.Rand, file))
		found := readImage(r, file, acked)
		if found == nil {
			refused++
			continue
		}
		f := check.Durable(found)
		switch f.Verdict {
		case check.Violation:
			lost++
			example = "One example: " + f.Reason
		case check.Pass:
			whole++
		default:
			r.Must(fmt.Errorf("judge an image: %s", f.Reason))
		}
	}
	r.Expect("durability", whole == images,
		"of %d possible states of the file, %d are refused as damaged, %d open with acknowledged writes missing, and %d are intact. %s",
		images, refused, lost, whole, example)
}

// readImage starts the store on an image and reads everything. It returns the history of the load
// with these reads appended, or nil if the store refuses the file as damaged.
func readImage(r *rig.Run, file string, acked history.History) *history.History {
	c := adapterOf(r).run.LaunchClient(real.Spec{Name: "after the power loss", Path: stepProgram(r), Args: []string{"-file", file}})
	defer c.Kill()
	acked.Ops = slices.Clone(acked.Ops)
	last := r.Rec.Now() // later than every operation so far
	for i, key := range workload.Keys(8) {
		a, err := c.Do(r.Ctx, history.Op{Kind: history.Get, Key: key})
		r.Must(err)
		if a.Outcome != history.OK {
			exit, err := r.AwaitExit(c.Process)
			if said := c.Stderr(); err != nil || exit.Code != 1 || !strings.Contains(said, "damaged") { // any other failure proves nothing
				r.Must(fmt.Errorf("open an image: the program %v and said %q", exit, said))
			}
			return nil
		}
		acked.Ops = append(acked.Ops, history.Op{
			ID: len(acked.Ops), Phase: check.Quiet, Kind: history.Get, Key: key,
			Call: last + int64(2*i+1), Return: last + int64(2*i+2),
			Outcome: a.Outcome, Status: a.Status, Version: a.Version, Value: a.Value,
		})
	}
	return &acked
}
