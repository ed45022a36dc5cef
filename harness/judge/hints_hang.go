package judge

import (
	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
)

// hangHints holds the hints for a node that hangs, by what it was seen to do.
var hangHints = map[string]string{
	cause.HungOnLock: "Find out who holds that lock. It may be a thread that is blocked on something else, or is doing something slow. " +
		"It may be a caller in the same stack, so that the thread waits for itself: a deadlock. If it is neither, look for a return or an error that skips the unlock.",
	cause.HungBusy: "Look for an endless loop in these stacks.",
	cause.HungElsewhere: "None of these threads seems to wait for a lock. If one of them is handling a request, find out what it waits for. " +
		"If none is, check that your server takes several connections at once, and that every path sends an answer.",
	cause.HungWithoutStacks: hintAnyHang + hintGetStacks,
	cause.HungWithOneStack:  hintAnyHang + "Stack traces would show the cause, but a Python without the GIL prints only one thread's. Run the test again with PYTHON_GIL=1 in the environment.",
}

const hintAnyHang = "A deadlock or an endless loop would look like this, and so would a server that takes one connection at a time. "

const hintGetStacks = "Stack traces would show the cause, but the judge got none. Go and Java print them on SIGQUIT. In Python, add faulthandler.register(signal.SIGQUIT) and run the test again. " +
	"Otherwise start the store by hand, make it hang, and attach a debugger: gdb -p PID -batch -ex 'thread apply all bt', or node inspect -p PID."

// hintForStallAtFault returns the test's own hint if the store stopped serving only under the test's faults, or "".
func hintForStallAtFault(s stages.Test, f check.Finding, h history.History) string {
	own := s.Hints.ByChecker[firstToWait(f, h)]
	underFaults := hadFault(h) && !endedBeforeFaults(f, h) && !fixture.ReachedEnding(h)
	if own == "" || !underFaults {
		return ""
	}
	return "So your store does not hang, and it served clients until the fault. " + guide.Unproven(own)
}

// firstToWait returns the checker that first met the stall that f reports. A busy machine can excuse the
// plot's own wait, and then the fixture's next request runs into the same stall.
func firstToWait(f check.Finding, h history.History) string {
	if broken := eventsOf(h, history.Broken); f.Checker == fixture.Checker && broken != nil && broken[0].Late {
		return broken[0].Node
	}
	return f.Checker
}

// hintForLateUnknown returns the hint for a node that has answered 500 after some seconds, although it could reach a quorum.
func hintForLateUnknown(h history.History) string {
	const seen = "So your store does not hang. From stage 05 on, it gives that answer if an entry is not committed in time, or if its result never reaches the waiting client. "
	const handOver = "that the commit index can reach the very last entry, and that the client waits under that entry's index before it is committed, and is sent the result."
	switch {
	case h.Header.Column != feature.YourNodes:
		return seen + "This node has no peers, so its own disk is a quorum, and no reply will trigger a commit. Check that it counts its own copy right after each append and accepts a quorum of one, " + handOver
	case rafttrace.Refusals(h) != nil:
		return seen + "Start with the errors that your nodes gave each other: a message that gets one is never acknowledged."
	case rulesChecked(h) && sentMessage(h, raftwatch.AppendEntries) == nil:
		return seen + "In this whole run, no message carried an entry. Check that the loop that sends them is started for each peer, and when it decides to send."
	}
	return seen + "Check that the followers' acknowledgements raise matchIndex and are then counted, with the leader's own copy; " + handOver
}
