package exercise

import (
	"path"
	"slices"
	"strings"

	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/zoo"
)

// huntHints returns the hints of a hunt without a page: how to read its run, then the bug's
// package, then its function. The first names no checker, because others may object too, or sooner.
func (e Exercise) huntHints() []string {
	pkg, name, _ := strings.Cut(path.Base(e.Bug.Edits[0].In), ".")
	return []string{
		firstHint(e.Cell),
		"Search in the package " + pkg + ".",
		"Read " + name + ". " + kindOf(e.Bug.Edits[0]),
	}
}

// firstHint says how to read what make try shows of a cell.
func firstHint(c zoo.Cell) string {
	if c.World == zoo.GoTest {
		return "In the output of make try, read the rule that is broken, and what was found.\n" + whatDiffers
	}
	return "In the output of make try, read the lines under each “violation”.\n" + leadFor(c.Checker)
}

const whatDiffers = "What should have happened, and what happened instead?\nWhat sets this case apart from the ordinary ones, and which code handles that difference?"

// kindOf says what to look for in the function that an edit has changed.
func kindOf(edit zoo.Edit) string {
	old, fresh := trimmedLines(edit.Old), trimmedLines(edit.New)
	switch {
	case len(fresh) < len(old) && includes(old, fresh):
		return "Its lines are right, but something is missing. What else must it do?"
	case len(old) > 0 && len(old) < len(fresh) && includes(fresh, old):
		return "It does too much. Which lines could go?"
	}
	return "Compare it with its comment, line by line. Where does it do something else?"
}

func trimmedLines(text string) []string {
	return slicesx.Map(slices.Collect(strings.Lines(text)), strings.TrimSpace)
}

func includes(lines, some []string) bool {
	return !slices.ContainsFunc(some, func(line string) bool { return !slices.Contains(lines, line) })
}

// leadFor returns the question to ask about a checker's finding, or "" if there is none. A question must suit
// everything that its checkers can find. For example, durability finds both a lost write and a store that won't open.
func leadFor(checker string) string {
	switch checker {
	case "inside":
		return "They say what the simulator found wrong inside a node. Which part of the code keeps that right?\nThe cause may lie well before the moment at which it was noticed."
	case "durability":
		return "What was on the disk when the store stopped, and what did the restart make of it?\nDecide which half is at fault: the code that writes, or the code that recovers."
	case "acknowledged", "errors", "told":
		return "What was a client told, and what had the disk done by then?\nWhat did the store take for granted at that point, and what could it really know?"
	case "answers", "flags", "full", "model", "shell":
		return whatDiffers
	case "refusal":
		return "The store was given bad or unusual input, in a request or in a file.\nWhat should it have said? Follow that input to the first code that could have known."
	case "api", "bytes":
		return "Bytes changed while somebody still relied on them. Who else can reach the same memory?"
	case "goroutines", "interleavings":
		return "Each operation works when it runs alone.\nWhat do the operations share, and between which two steps of one can another get in?"
	case "handles", "one-owner", "shares":
		return "Something here must have one owner at a time.\nHow does an owner get it and lose it, and what keeps the others out?"
	case "linearizability":
		return "They show an answer that was out of date, or that no order of the requests explains.\nWhich code gives such an answer, and what must it know before it may?"
	case "bank", "isolation", "moment", "on-call":
		return "A transaction must see one moment of the store, and take effect whole and at most once.\nIts commit must notice a conflict. Which of these rules, if broken, would explain the finding?"
	case "counter", "retried", "sessions", "versions":
		return "Follow one request from the client to the map and back, with any retries.\nHow does the store tell it from other requests, and what can the client know about its outcome?"
	case "addresses", "answered", "closed", "drain", "gap", "liveness", "second-act", "shared":
		return "Work that should have been done was late, or was not done at all.\nWhat did it need in order to go on, and who should have provided that?"
	case "abandoned", "late", "patience":
		return "A wait has to end when it is no longer of use.\nWho is waiting for whom here, what should end the wait, and what should happen then?"
	case "bounds", "page", "rest":
		return "Which resource is this about, and what is its limit?\nFind where it is used and counted, and what should happen at the limit or after use."
	case "capacity", "cost", "goodput", "pages", "resent":
		return "This is about cost, so look at the figures.\nWhich work is repeated, put off or done in one place, although it need not be?"
	case "convergence", "replicas":
		return "The nodes should end up alike. Is one merely behind, or has it applied something different?\nFollow an entry from the leader's log to that node's map."
	case "seated":
		return "A healthy leader lost its place. Which node started that, and why did the others go along?"
	case "crash":
		return "A program crashed by itself. Where did it stop, and what does that code assume about its input?"
	}
	return ""
}
