package stages

import (
	"fmt"
	"path/filepath"
	"time"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/parts/sharding"
	"zeyrho/harness/judge/raft/mapping"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// Challenges returns what a store can be asked after the last stage. A level's name is the
// challenge's. The tests that measure something need Store.Beside.
func Challenges() []Level {
	return []Level{
		{course.PreVote, onCluster(returningNodeTest(), lonelyLeaderTest(), twoSurvivorsTest())},
		{course.Reads, onCluster(cheapReadsTest(), firstReadTest(), oldReplyTest())},
		{course.GroupCommit, onCluster(sharedSyncsTest(), loneClientTest(), syncFirstTest())},
		{course.TwoPhaseCommit, sharded(scripted(sharding.TwoPhaseTests()))},
		{course.Coordinator, sharded(scripted(sharding.CoordinatorTests()))},
	}
}

// Figure is the kind of event whose text is a measurement of the store, beside that of stage 08.
const Figure = "figure"

// withChallengeScript returns t, which runs script on a cluster that has elected a leader.
func withChallengeScript(t Test, script func(*rig.Cluster), checkers ...check.Checker) Test {
	t.Run = func(r *rig.Run) {
		c := r.Cluster()
		findLeader(c)
		requireTraffic(c)
		r.Rec.Phase("faults")
		script(c)
	}
	t.Checkers = append(checkers, check.Witness(cause.ChallengeChecker))
	t.BeginsEmpty = true // like the store that it is compared with
	return t
}

// measureOnStage08 runs measure on a cluster of stage 08, as the current test would run it on the reader's.
func measureOnStage08[T any](r *rig.Run, measure func(*rig.Cluster) T) (result T) {
	a := adapterOf(r)
	reference := a.Store
	reference.Command, reference.Dir, reference.Map = []string{a.Beside}, filepath.Join(r.Dir, "stage-08"), mapping.Map{}

	measured := false
	t := withChallengeScript(Test{Name: "stage-08", Power: a.test.needsPower(), Ending: NoEnding}, func(c *rig.Cluster) {
		result = measure(c)
		measured = true
		c.R.Expect(cause.ChallengeChecker, true, "it was measured")
	})
	out := reference.NewRunner().Execute(r.Ctx, onCluster(t)[0], r.Seed)
	if !measured {
		r.Must(fmt.Errorf("stage 08 could not be measured for comparison: %s", check.All(out.Findings).Reason))
	}
	return result
}

// recordUnserved records that a store did not serve the requests that a challenge was about to measure.
func recordUnserved(r *rig.Run, since time.Time, format string, args ...any) {
	r.RecordObservation(rig.LateSince(since, history.Event{Node: cause.ChallengeChecker, Code: cause.Unserved}), false, format, args...)
}

// recordMeasurement records a measurement.
func recordMeasurement(r *rig.Run, what, yours, stage08 string) {
	r.Rec.Event(history.Event{Kind: Figure, Text: fmt.Sprintf("%s: %s (stage 08: %s)", what, yours, stage08)})
}

func milliseconds(d time.Duration) string { return fmt.Sprintf("%.1f ms", d.Seconds()*1000) }

// currentTerm returns the latest term that has a leader, or 0 if the messages cannot be read.
func currentTerm(c *rig.Cluster) (term int) {
	if messagesReadable(c) {
		_, term = tap(c).Leader()
	}
	return term
}

// syncCounts returns how often each node has synced a file so far, or nil if that cannot be counted.
func syncCounts(c *rig.Cluster) (counts []int) {
	for _, n := range c.Nodes {
		if n.Process.Power == nil {
			return nil
		}
		count, complete := n.Process.Power.Syncs()
		if !complete {
			return nil
		}
		counts = append(counts, count)
	}
	return counts
}

// mostSyncsSince returns how often the busiest node has synced since syncs returned before. It returns
// -1 if that cannot be counted.
func mostSyncsSince(c *rig.Cluster, before []int) int {
	most := -1
	for i, now := range syncCounts(c) {
		if before != nil {
			most = max(most, now-before[i])
		}
	}
	return most
}
