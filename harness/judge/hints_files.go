package judge

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
)

// This file holds the hints that rest on what was seen in the DIR of a single server.

const (
	hintOverwritten = "After a restart, your store overwrote or truncated data that was already in %q. If that is your log, and you did not mean to truncate it, " +
		`check how you open it. It needs O_APPEND and no O_TRUNC, which os.Create sets. In Python, use the mode "ab".`
	hintElectionTimer = "Check that the election timer is started, that nothing keeps resetting it, and that its deadline is set and compared with the same clock and unit."
	hintOwnVote       = "A node on its own must elect itself without waiting for a reply: its own vote is a quorum."
)

// longestElectionTimeout is the longest that the judge allows for.
const longestElectionTimeout = 2 * time.Second

// withFileHint adds what the files show to the usual hint, if a restart has lost data or has failed.
func withFileHint(usual string, f check.Finding, h history.History) string {
	lostData := slices.Contains(wrongDataCheckers, f.Checker) && !endedBeforeFaults(f, h)
	if !lostData && f.Cause != cause.NotRestarted || hintByLoss(f, h) != "" || wroteToFullDisk(h) { // those faults change files, too
		return usual
	}
	if files := eventsOf(h, cause.Overwritten); files != nil {
		return guide.Before(fmt.Sprintf(hintOverwritten, files[0].Text), usual)
	}
	if f.Checker == cause.DurabilityChecker && restartedWithoutData(h) {
		return "Your store had acknowledged writes, but at the restart there was no data in any file under DIR. " + hintWriteAndFlush
	}
	return usual
}

// restartedWithoutData reports whether DIR held no data at the first start after an acknowledged put.
func restartedWithoutData(h history.History) bool {
	for _, start := range eventsOf(h, cause.FilesAtStart) {
		isEarlierPut := func(op history.Op) bool {
			return op.Kind == history.Put && op.Outcome == history.OK && op.Status == history.Done && op.Return < start.At
		}
		if slices.ContainsFunc(h.Ops, isEarlierPut) {
			return start.Text == cause.NoData
		}
	}
	return false
}

// hintForUnavailable returns the hint for a store that keeps answering 503. A node on its own sends no messages,
// so only its files can show whether it has begun an election.
func (t *options) hintForUnavailable(h history.History) string {
	const seen = "Your store kept answering 503, like a node that is not the leader."
	const alone = seen + " It was started without peers. "
	noElection := guide.Before("A candidate saves each new term, so it seems that no elections are being held. "+hintElectionTimer, hintOwnVote)
	files := eventsOf(h, cause.FilesAtEnd)
	switch {
	case h.Header.Column == feature.YourNodes || files == nil:
		return seen
	case !t.mayElect():
		return alone + "Such a node must serve requests itself. If it already holds elections: " + hintOwnVote
	case files[0].Text == cause.NoData:
		return alone + "There was no data in any file under DIR. " + noElection
	case files[0].Value > longestElectionTimeout.Seconds():
		return alone + fmt.Sprintf("In the last %.1f s, it wrote to no file under DIR. ", files[0].Value) + noElection
	}
	return alone + fmt.Sprintf("It wrote to %q %.1f s before the test ended. If that file holds the term, elections start but produce no stable leader. ",
		files[0].Text, files[0].Value) + hintOwnVote
}

// mayReplicate reports whether the store may be expected to wait for commits.
func (t *options) mayReplicate() bool { return t.step == 0 || t.step >= 5 }

// mayElect reports whether the store may be expected to hold elections.
func (t *options) mayElect() bool { return t.step == 0 || t.step >= 7 }
