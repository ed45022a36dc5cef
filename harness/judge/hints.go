package judge

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
)

// syncCalls holds each language's name for the function that waits until a file is on the disk.
var syncCalls = map[string]string{
	"python": "os.fsync", "javascript": "fs.fsyncSync", "rust": "File::sync_all", "java": "FileChannel.force", "go": "File.Sync",
}

func languages() []string { return slices.Sorted(maps.Keys(syncCalls)) }

// languageMarkers are the programs and the file extensions that give a language away.
var languageMarkers = map[string]string{
	"python": "python", "python3": "python", ".py": "python", "node": "javascript", "npm": "javascript", "npx": "javascript", "deno": "javascript", "bun": "javascript",
	".js": "javascript", ".mjs": "javascript", ".ts": "javascript", "cargo": "rust", ".rs": "rust", "java": "java", ".java": "java", ".jar": "java", "mvn": "java", "gradle": "java",
	"go": "go", ".go": "go",
}

// guessLanguage returns the language that a command's program or file names suggest, or "".
func guessLanguage(command []string) string {
	for _, word := range command {
		if lang := cmp.Or(languageMarkers[filepath.Base(word)], languageMarkers[filepath.Ext(word)]); lang != "" {
			return lang
		}
		if strings.Contains(word, "target/release/") || strings.Contains(word, "target/debug/") {
			return "rust"
		}
	}
	return ""
}

// checkerHints holds the hints that fit a checker in any test. A test's own are in its stages.Test.
var checkerHints = map[string]string{
	cause.VersionsChecker: "There is one counter for the whole store, and every put or delete takes the next number.",
}

// causeHints holds the hints for what a finding names as its cause. They are tried first. An
// empty one means that the cause has nothing to do with the test.
var causeHints = map[string]string{
	cause.NoQuorumSynced: "A node must call SYNC before it counts its own copy of an entry or tells the leader that it has one.",
	cause.NothingWritten: hintUnwritten + " Then call SYNC.",
	cause.CrashPoint:     "Apart from temporary files, everything that had been written was on the disk, so no sync is missing. The files must make sense after every single call: change what belongs together in one rename, or in an order from which a start can recover. A start must also expect a leftover temporary file.",
	cause.LostLock:       "Your store has lost its lock. A lock ends when its file is closed, and the garbage collector closes a file that nothing refers to, such as an os.File in Go or a FileChannel in Java. Keep the file in a global variable, or use a plain descriptor. See task 5 of Build 04.",
	cause.Unserved:       "",
	cause.NotEmpty:       "Each test starts your store with a new, empty DIR. Keep all of its state there and nowhere else.",
}

// The hints that the run itself points to, whichever test was run. See diagnose.go.
const (
	hintWriteAndFlush     = "The write must be in a file under DIR before the answer goes out. If you do write it there, it may still be sitting in one of your program's buffers: flush it."
	hintUnwritten         = hintWriteAndFlush + " If it is in the file, check how the file is read at startup."
	hintMangledValue      = "Values are bytes and need not be text. A value must come back from your files exactly as it was put, byte for byte."
	hintLostDelete        = "A delete is a write, too. It must be in a file under DIR before the answer goes out, and it must be replayed at startup."
	hintLongRecord        = "Can your store read such a long record at startup? Some readers stop at a limit, as Go's bufio.Scanner does at 64 KiB, and say so only if you check their error."
	hintAlreadyExists     = "Your store's last output says that a file or folder already exists. A restart finds everything that the last start created, even a lock file."
	hintUnparsableFile    = "Your store's last output says that it could not parse something. After a crash, the last entry of a file may be incomplete."
	hintRace              = "A race condition: two requests ran concurrently. Everything that touches the map, even a read, must hold one lock. If yours seems to, check that the lock is not copied, or created again for each request; in Go, go vet finds copies."
	hintBrokenConnection  = "Your store's last output mentions a broken connection. Clients hang up and other nodes die, so catch that error wherever you send or receive."
	hintMessagesUnread    = "The judge cannot read your nodes' messages, so the run does not show the cause. The test is about this rule:"
	hintFullSyncOnMac     = "(On a Mac, os.fsync leaves the data in the drive's cache. There, call fcntl.fcntl(fd, fcntl.F_FULLFSYNC).)"
	hintQuorum            = "A write is committed once a quorum (a majority of the nodes) has it on disk. Don't acknowledge it any sooner."
	hintStaleCandidate    = "Also, a node whose log lacks a committed entry must not get a vote."
	hintNoRuleBroken      = "The judge saw no message break a rule. Check what messages don't show: what a node keeps in its log, which entries it applies, and when it answers a client."
	hintForgottenSession  = "Your store answered 410 for a session that it had opened: it has forgotten the session."
	hintReplaySessions    = "Opening a session is a write, too. Replaying the log must reopen it under the same name, so pick the random name before the command goes into the log. Otherwise the replay also rejects the session's writes."
	hintReplicateSessions = "Every node must know the sessions, under the same names, so they must go through the log and into the snapshot."
	hintReadBeforeReplay  = "The leader was restarted before the others and answered a read without them. It must keep its log on disk, and must not serve reads until it has applied every previously committed entry."
	hintVersionChanged    = "After the restart, a write had a different version from the one its client was given. " + hintReplayOrder
	hintVersionsGoOn      = "After a restart, versions must continue from the highest ever handed out, which may be higher than any left in the map."
	hintReplayOrder       = "A replay must give each write the version that it got the first time. So apply commands in the order of the log: hold the lock from appending a command until it is applied, and put no await between the two."
	hintKeepAnswers       = "The same Idempotency-Key arrived before and after the restart. Each session's last answer must be persisted, even if it was a refusal."
	hintLoadEverything    = "Check what a node reads when it starts: every entry of its log, whatever its size. After a restart, the snapshot stands in for the dropped entries, so load it first. It must hold everything: the keys, the version counter and the sessions."
	hintTornWrite         = "A write was cut short, so a file may end with half an entry: a torn write. That entry was never acknowledged: skip it when you read the file, and truncate it before you append again. (If your language's write call can return after a partial write, check the count it returns.)"
)

// hint returns the usual cause of a violation, or "" if the run points to none.
func (t *options) hint(s stages.Test, f check.Finding, out rig.Outcome) string {
	if sequel, why := s.SequelThatShows(f, out.History); why != "" {
		s.Hints = sequel.Hints
	}
	hint := withFileHint(t.genericHint(s, f, out), f, out.History)
	if t.lang == "python" && strings.Contains(hint, "SYNC") {
		return strings.ReplaceAll(hint, "SYNC", syncCalls[t.lang]) + " " + hintFullSyncOnMac
	}
	all := strings.Join(slices.Sorted(maps.Values(syncCalls)), ", ")
	return strings.ReplaceAll(hint, "SYNC", cmp.Or(syncCalls[t.lang], "fsync ("+all+")"))
}

// genericHint is hint, with SYNC in place of the language's own word. It goes from the best evidence to
// the weakest, and stops where the run shows no more. So a source that decides on "" means: give no hint.
func (t *options) genericHint(s stages.Test, f check.Finding, out rig.Outcome) string {
	e := evidence{options: t, test: s, finding: f, out: out, wrongData: slices.Contains(wrongDataCheckers, f.Checker)}
	for _, source := range []func() (hint string, decides bool){e.fromDamage, e.fromWait, e.fromNamedCause, e.fromMoment} {
		if hint, decides := source(); decides {
			return hint
		}
	}
	return e.fromTest()
}

// evidence is what a hint can rest on.
type evidence struct {
	options   *options
	test      stages.Test
	finding   check.Finding
	out       rig.Outcome
	wrongData bool // the finding is about what an answer said, and not about when it came
}

// fromDamage looks for what was seen to break: a process, a disk, a file, or a rule of Raft.
func (e evidence) fromDamage() (hint string, decides bool) {
	f, h := e.finding, e.out.History
	if f.Checker == cause.CrashChecker && f.Cause != cause.NotEmpty {
		return hintForCrash(f, h), true
	}
	metFault := hadFault(h) && !endedBeforeFaults(f, h)
	if e.wrongData && metFault && e.test.Hints.Unavoidable != "" {
		return e.test.Hints.Unavoidable, true
	}
	lossMayExplain := e.wrongData || brokeRule(f) || f.Cause == cause.CrashPoint
	if byLoss := hintByLoss(f, h); lossMayExplain && byLoss != "" {
		return byLoss, true
	}
	return "", brokeRule(f) // a rule names its own cause
}

// fromWait looks at what the store answered while the judge waited for it in vain.
func (e evidence) fromWait() (hint string, decides bool) {
	f, h := e.finding, e.out.History
	if f.Cause == cause.Unavailable {
		return e.options.hintForUnavailable(h), true
	}
	_, hasTraceback := nodeoutput.FirstTraceback(h)
	awaitedCommit := eventsOf(h, cause.LateUnknown) != nil && e.options.mayReplicate()
	if awaitedCommit && !e.wrongData && !hasTraceback && e.test.Kind != stages.Script {
		return cmp.Or(hintForStallAtFault(e.test, f, h), hintForLateUnknown(h)), true
	}
	return "", false
}

// fromNamedCause looks for a cause that the finding, a script or the store itself has named.
func (e evidence) fromNamedCause() (hint string, decides bool) {
	f, h := e.finding, e.out.History
	if byCause, named := causeHints[f.Cause]; named {
		return byCause, true
	}
	failedInPlot := f.Checker == guide.ScriptChecker || !fixture.ReachedEnding(h)
	if e.test.Kind == stages.Script && failedInPlot {
		return scriptHint(h), true
	}
	tb, hasTraceback := nodeoutput.FirstTraceback(h)
	if hasTraceback && nodeoutput.Race.MatchesEndOf(tb.Error) { // the race has given a wrong answer before the crash
		return hintRace, true
	}
	return "", hasTraceback // it is better evidence than any guess
}

// fromMoment looks at when the store failed: apart from the test's faults, at a retry, or in the ending.
func (e evidence) fromMoment() (hint string, decides bool) {
	f, h := e.finding, e.out.History
	apartFromFaults := endedBeforeFaults(f, h) || e.wrongData && liesBetweenRestarts(f, h)
	appliedTwice := e.wrongData && hasViolation(e.out, cause.SessionsChecker)
	if !forgotSession(f, h) { // that has a hint of its own, whenever it shows
		if apartFromFaults { // so it has nothing to do with what the test is about
			return checkerHints[f.Checker], true
		}
		if appliedTwice && e.test.Hints.AppliedTwice != "" {
			return e.test.Hints.AppliedTwice, true
		}
	}
	if fixture.ReachedEnding(h) {
		return hintForEnding(f, h), true
	}
	return "", false
}

// fromTest is the last resort: what usually turns this test and this checker red.
func (e evidence) fromTest() string {
	own, f, h := e.test.Hints, e.finding, e.out.History
	if own.Challenge != "" && (e.wrongData || f.Checker == cause.ChallengeChecker) {
		return guide.Unproven(own.Challenge)
	}
	symptom := guide.Unproven(own.ByChecker[f.Checker])
	if h.Header.Column != feature.YourNodes {
		return cmp.Or(hintForServer(f, h), symptom, hintForReplay(f, h), checkerHints[f.Checker])
	}
	if forgotSession(f, h) {
		return hintForgottenSession + " " + cmp.Or(guide.Unproven(own.WrongData), hintReplicateSessions)
	}
	return cmp.Or(symptom, e.options.hintForCluster(own, f, e.out))
}

// scriptHint returns the hint that a script has chosen, or "".
func scriptHint(h history.History) string { return cmp.Or(textsOf(h, cause.Hint)...) }
