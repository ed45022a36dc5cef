// Package cause defines the codes of failures and the names of checkers, so that no package has to match a
// message.
//
// Whoever sees something go wrong puts one of these into history.Event.Code. The judge and the
// simulator choose their hints by it, so that every sentence can be reworded.
package cause

// Why a store could not be asked.
const (
	NotStarted   = "not-started"   // it did not come up with an empty DIR
	NotRestarted = "not-restarted" // it did not come up with its own files
	NotEmpty     = "not-empty"     // it had keys although its DIR was new
)

// Why this machine could not ask.
const (
	Busy           = "busy"             // an answer was missing while the harness, or what it had started, was held up
	DiskFull       = "disk-full"        // the disk that holds DIR is full, and not by the harness's doing
	OwnLoad        = "own-load"         // the harness was held up, while the store took most of the processors
	NoPowerFailure = "no-power-failure" // the power cannot be cut, although a missing sync may be seen in another way
)

// The phases of a run that a hint depends on.
const (
	PhaseFaults = "faults" // clients work while faults are injected
	PhaseAlone  = "alone"  // one node has restarted, and the others are down
)

// Disk is the node of a fault that hits a server's disk.
const Disk = "disk"

// Untested is the kind of event whose text names a part of a test that could not be run against this store.
const Untested = "gap"

// UnreadRefusal is the kind of event whose text says how its node has refused a message that the judge cannot read either.
const UnreadRefusal = "unread-refusal"

// OneConnection is the kind of event whose text gives the evidence that a store serves one connection at a time.
const OneConnection = "one-connection"

// The kinds of event that say what was seen in the DIR of a single server.
const (
	FilesAtStart = "files-at-start" // its text names the newest file with data, or is NoData; its Value is that file's age in seconds
	FilesAtEnd   = "files-at-end"   // the same, after the run
	Overwritten  = "overwritten"    // its text names a file whose beginning was changed in place after a restart
)

// The kinds of event that say what any node has been through.
const (
	Restart         = "restart"           // it is started again, on its own files
	SnapshotAtStart = "snapshot-at-start" // its text names the file in which it has a snapshot then
	SnapshotAtEnd   = "snapshot-at-end"   // the same, after the run
)

// NoData stands for the name of a file if no file has any data. No path below DIR is written like that.
const NoData = "/"

// Excused is the kind of event whose text names a rule that went wrong, perhaps only because the judge had guessed a field.
const Excused = "excused"

// Setbacks marks the event that ends a run in which too many operations have waited in vain.
const Setbacks = "setbacks"

// Hint is the kind of event whose text names the cause that a script has evidence for.
const Hint = "hint"

// The kinds of event that describe a group of broken rules that look like one bug. Each group has one of each.
const (
	BugSummary   = "bug"       // its text needs no context
	BugNarrative = "bug-story" // its text is paragraphs; a line that begins with a space is quoted
)

// Drawn marks a note that names something the seed has drawn for a test, and Ending the note with which a test's ending begins.
const (
	Drawn  = "drawn"
	Ending = "ending"
)

// AsidePhase is the phase of the requests that are not part of a load, such as those that look for a leader.
const AsidePhase = "aside"

// Narrative marks an event as a line of a script's narrative. Its value is stored in histories.
const Narrative = "story"

// The kinds of event that point to a line of a narrative. They have its At and its Text.
const (
	FailedLine  = "failed-line"  // the request whose answer was wrong, or did not come
	RelatedLine = "related-line" // an earlier request that must be shown, however long the narrative is
)

// Verdict is the kind of event whose text is a paragraph of what the judge has said about a ✗. Its Node is the checker
// that has decided. Any lines after the first are a quotation.
const Verdict = "verdict"

// The kinds of event that say how a store's messages differ from those of the pages.
const (
	MapRemark   = "map-remark"   // its text names one difference, and the setting for it
	MapProposal = "map-proposal" // its text is the value of -map that the differences call for
)

// The judge's instruments that can keep a right store from starting.
const (
	ConcurrentStarts = "crowd"  // several starts at once
	SyscallFilter    = "filter" // the filter that watches system calls, under which no program may gain rights
)

// What a store answered in place of the right answer.
const (
	Unavailable      = "unavailable"       // 503, again and again
	SessionForgotten = "session-forgotten" // 410
	RetryDiffers     = "retry-differs"     // to a retry, something other than the first answer
	Unserved         = "unserved"          // anything, so that a challenge had nothing to measure
)

// SetAside is the kind of event whose text says why a conversation does not count, although its node seemed to fail.
const SetAside = "set-aside"

// NodeEnded marks a note in a conversation that has gone wrong because its node ended, or did not start.
const NodeEnded = "node-ended"

// Deposed marks a guarantee that was broken only by an election.
const Deposed = "deposed"

// RuleOverdue marks a rule of Raft that a node broke only by not acting in time.
const RuleOverdue = "rule-overdue"

// CrashPoint marks a guarantee that a store broke when it was started on what a power failure between two calls had left.
const CrashPoint = "crash-point"

// LostLock is why a second start got into a store's directory, although an earlier one was kept out.
const LostLock = "lost-lock"

// What the page cache showed when a write was acknowledged.
const (
	NothingWritten = "nothing-written"
	NoQuorumSynced = "no-quorum-synced"
)

// What a power failure did to a file.
const (
	LostContents   = "lost-contents"   // its name was on the disk, but it had never been synced
	LostByRewrite  = "lost-by-rewrite" // it was emptied, and its new contents had not been synced
	LostName       = "lost-name"       // its directory had not been synced
	LostRemoval    = "lost-removal"    // the same, and so it is back under a name that it had given up
	LostWrites     = "lost-writes"     // the writes since its last sync are gone
	LostInherited  = "lost-inherited"  // the same, and they were written before the last restart
	LostPart       = "lost-part"       // a part of a write that was being synced is there, and a part is not
	LostAtomicity  = "lost-atomicity"  // the same, and the store has applied the part of a request that is there
	LostTruncation = "lost-truncation" // it had been truncated, but not synced
	LostTemporary  = "lost-temporary"  // any of these, for a file whose name says that nothing depends on it
)
