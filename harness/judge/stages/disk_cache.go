package stages

import (
	"fmt"
	"os"
	"strings"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
)

// This file looks for a missing sync on a machine that cannot cut a program's power. It makes one change
// at a time and asks the kernel which pages exist only in memory. Some of those may be harmless, such
// as a commit index. So it objects only if the change itself cannot be on the disk, and misses the rest.

// checkSyncedAtAck calls synced as soon as a change is acknowledged, with the time when it was asked for.
func checkSyncedAtAck(r *rig.Run, synced func(r *rig.Run, op history.Op, since time.Time)) {
	if err := real.ProbeDirty(r.Dir); err != nil {
		r.Must(fmt.Errorf("the harness cannot see what is on the disk: %w", err))
	}
	change := func(w *rig.Worker, op history.Op) {
		since := awaitNewFileTime(r)
		if w.Do(op).Outcome == history.OK {
			synced(r, op, since)
		}
	}
	r.Load("warm-up", 1, func(w *rig.Worker) {
		for range 5 {
			w.ValuesMade++
			change(w, history.Op{Kind: history.Put, Key: "k", Value: check.MakeValue(w.N, w.ValuesMade, 20_000)})
			change(w, history.Op{Kind: history.Delete, Key: "k"})
		}
	})
	r.ReadBack("k")
}

// awaitNewFileTime returns a time that tells the files which have changed so far from those which change next.
// It reads the file system's clock, which is coarse and falls behind ours on a busy machine.
func awaitNewFileTime(r *rig.Run) time.Time {
	const gap = 30 * time.Millisecond // longer than the tolerance of real.Changes
	earlier := fileTime(r)
	for {
		r.Sleep(gap)
		r.ExitIfAborted()
		if now := fileTime(r); now.Sub(earlier) >= gap {
			return now
		}
	}
}

// fileTime returns the time that a file gets if it is changed now.
func fileTime(r *rig.Run) time.Time {
	f, err := os.CreateTemp(r.Dir, "clock")
	r.Must(err)
	defer os.Remove(f.Name())
	defer f.Close()
	info, err := f.Stat()
	r.Must(err)
	return info.ModTime()
}

// expectServerSynced expects that op can be on the disk.
func expectServerSynced(r *rig.Run, op history.Op, since time.Time) {
	if why, code := whyNotOnDisk(r, r.TheServer(), op, since); why != "" {
		r.RecordObservation(history.Event{Node: "synced", Code: code}, false, "a %s was acknowledged, but %s: if the power fails now, it is gone", op.Kind, why)
		return
	}
	r.Expect("synced", true, describe.AsGuaranteed)
}

// expectQuorumSynced expects of a quorum of the nodes what expectServerSynced expects of a server.
func expectQuorumSynced(r *rig.Run, op history.Op, since time.Time) {
	c := r.Cluster()
	var lacking []string
	for _, i := range c.Group.Members {
		n := c.Node(i)
		if why, _ := whyNotOnDisk(r, n, op, since); why != "" {
			lacking = append(lacking, fmt.Sprintf("On %s, %s", n.Name, why))
		}
	}
	if len(c.Group.Members)-len(lacking) < c.Group.Quorum() {
		r.RecordObservation(history.Event{Node: "synced", Code: cause.NoQuorumSynced}, false, "a %s was acknowledged, but no quorum has it on disk. %s", op.Kind, strings.Join(lacking, ". "))
		return
	}
	r.Expect("synced", true, describe.AsGuaranteed)
}

// whyNotOnDisk says why op cannot be on the disk of s, in words and as a cause. why is "" if it can.
func whyNotOnDisk(r *rig.Run, s *rig.Server, op history.Op, since time.Time) (why, code string) {
	changes := real.Changes(s.Dir, since)
	var inMemory []string
	for _, c := range changes {
		switch {
		case c.Size == 0:
		case c.Err != nil:
			r.Must(fmt.Errorf("the harness cannot see whether %s is on the disk: %w", c.Name, c.Err))
		case op.Kind == history.Delete || c.Dirty < int64(len(op.Value)): // a delete is as small as a commit index
			return "", ""
		default:
			inMemory = append(inMemory, c.Name)
		}
	}

	switch {
	case len(inMemory) > 0:
		return fmt.Sprintf("what it changed in %s is not on the disk yet", strings.Join(inMemory, ", ")), ""
	case len(changes) > 0:
		return "only empty files in DIR have changed", cause.NothingWritten
	default:
		return "no file in DIR has changed", cause.NothingWritten
	}
}
