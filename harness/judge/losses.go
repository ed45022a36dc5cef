package judge

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/power"
	"zeyrho/harness/util/lazyregexp"
)

// lossNotes returns the notes about what power failures have done to files, in the order of lossHints and
// without their common beginning. It leaves out those that came too late to have caused f. Of the notes that
// say the same about one file, it keeps the first.
func lossNotes(f check.Finding, h history.History) []history.Event {
	until := rafttrace.EndOf(h, f.Ops)
	var all []history.Event
	seen := map[string]bool{}
	for _, e := range h.Events {
		if e.Kind != history.Note || lossRank(e) < 0 || until > 0 && e.At > until {
			continue
		}
		e.Text = strings.TrimPrefix(e.Text, power.LossNotePrefix)
		if kind := e.Node + " " + digits().ReplaceAllString(e.Text, ""); !seen[kind] {
			seen[kind] = true
			all = append(all, e)
		}
	}
	slices.SortStableFunc(all, func(a, b history.Event) int { return lossRank(a) - lossRank(b) })
	return all
}

var digits = lazyregexp.New(`\d`)

// lossHint is the hint for one kind of loss.
type lossHint struct{ cause, hint string }

// lossHints lists the kinds of loss, the likeliest cause of a failure first. Lost writes fit a right store
// too, whose sync the power failure has cut short, so they say less, and a torn write less still. A temporary file says nothing.
var lossHints = []lossHint{
	{cause.LostContents, "A new file's name may reach the disk before its contents. Call SYNC on the file before you answer, and before you rename it."},
	{cause.LostByRewrite, "Never overwrite an essential file in place. Write a new file, call SYNC on it, rename it, and then sync the directory."},
	{cause.LostName, hintSyncDirectory},
	{cause.LostTruncation, "A truncation is a change like any other, and a later write may reach the disk without it. Call SYNC after you truncate a file, before you write to it again."},
	{cause.LostInherited, "A program may be killed between a write and its sync. The next run reads that entry from the page cache and assumes it is durable. Call SYNC on the log when you open it."},
	{cause.LostWrites, "Writing to a file is not enough. Call SYNC, and wait for it to return, before you answer a client or another node. That goes for deletes as well as puts. " +
		"If you do call it, check the order: write, flush any buffer, and only then sync. What is flushed later is not synced." + unlessCutShort},
	{cause.LostAtomicity, "One call to write is not atomic: a power failure may keep its first record and lose the next. Put all that a request changes into one record, including its number in the session. Or end its records with a marker, and drop them at the start if that is missing."},
	{cause.LostPart, "An unsynced write may be torn: its end may be missing, or a sector may be all zeros. When you open the log, truncate the file itself at the start of that entry. Otherwise the next entry is appended to the torn one. If you already do, check the length: it counts bytes, newlines included."},
	{cause.LostRemoval, hintFileIsBack},
	{cause.LostTemporary, ""},
}

const (
	hintSyncDirectory = "A file's name is stored in its directory. After you create or rename a file, open the directory and call SYNC on that, too." + unlessCutShort
	hintFileIsBack    = "A removed file may come back, and the run does not show whether that caused the failure. Check which files a start reads if it finds an old one beside the new. " +
		"(As text, 10 sorts before 9.) Only if an answer depends on the removal must you sync the directory first."

	// unlessCutShort ends the hint for a loss that a right store suffers too.
	unlessCutShort = " If all that is right, the power may have failed during the call, which a store must survive: check how it reads its files when it starts."
)

// lossRank returns the index of an event's kind of loss in lossHints, or -1 if it is not a loss.
func lossRank(e history.Event) int {
	return slices.IndexFunc(lossHints, func(l lossHint) bool { return l.cause == e.Code })
}

// hintByLoss returns the cause that the power failures of a run point to, or "".
func hintByLoss(f check.Finding, h history.History) string {
	all := lossNotes(f, h)
	if len(all) == 0 {
		return ""
	}
	hint := lossHints[lossRank(all[0])].hint
	if before, mayExcuse := strings.CutSuffix(hint, unlessCutShort); mayExcuse && wasIdleAt(all[0], h) {
		return "The power failed after your store had answered every request. " + before
	}
	return hint
}

// wasIdleAt reports whether a single server had answered all requests when the fault came that led to a loss.
func wasIdleAt(loss history.Event, h history.History) bool {
	faults := slices.DeleteFunc(eventsOf(h, history.Fault), func(e history.Event) bool { return e.At > loss.At })
	if h.Header.Column != feature.YourServer || len(faults) == 0 {
		return false
	}
	fault := faults[len(faults)-1]
	earlier := slices.DeleteFunc(slices.Clone(h.Ops), func(op history.Op) bool { return op.Call > loss.At })
	isOpen := func(op history.Op) bool { return op.Outcome != history.OK || op.Return > fault.At }
	return len(earlier) > 0 && !slices.ContainsFunc(earlier, isOpen)
}

// quoteLosses returns the lines that say which file lost what. There are none if no file lost anything.
func quoteLosses(f check.Finding, h history.History) []string {
	const most = 4
	all := lossNotes(f, h)
	if len(all) == 0 {
		return nil
	}

	lines := []string{"What the power failures did to your files:"}
	for _, e := range all[:min(len(all), most)] {
		text := describe.Excerpt(e.Text)
		if e.Node != "server" {
			text = fmt.Sprintf("on %s, %s", e.Node, text)
		}
		lines = append(lines, listItem("  - ", text)...)
	}
	return lines
}
