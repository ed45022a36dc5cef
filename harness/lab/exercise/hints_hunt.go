package exercise

import (
	"path"
	"slices"
	"strings"

	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/zoo"
)

// huntHints returns the hints of a hunt without a page: how to read its run, then the bug's
// packages, then its functions. The first names no checker, because others may object too, or sooner.
func (e Exercise) huntHints() []string {
	var packages, functions []string
	edits := map[string][]zoo.Edit{} // by function
	for _, edit := range e.Bug.Edits {
		pkg, name, isFunction := strings.Cut(path.Base(edit.In), ".")
		if !isFunction { // the bug's imports and helpers
			continue
		}
		if !slices.Contains(packages, pkg) {
			packages = append(packages, pkg)
		}
		if edits[name] == nil {
			functions = append(functions, name)
		}
		edits[name] = append(edits[name], edit)
	}
	reading := slicesx.Map(functions, func(name string) string { return "Read " + name + ". " + kindOf(edits[name]...) })
	return []string{
		firstHint(e.Cell),
		"The bug is in package " + strings.Join(packages, " and package ") + ".",
		strings.Join(reading, "\n") + "\n" + lastQuestion,
	}
}

const lastQuestion = "Step through the code with the failing case from make try. What should it do in that case?"

// firstHint says how to read what make try shows of a cell.
func firstHint(c zoo.Cell) string {
	if c.World == zoo.GoTest {
		return "In the output of make try, read which test fails, and why.\n" + whatDiffers
	}
	return "In the output of make try, read the description of each violation.\n" + leadFor(c.Checker)
}

const whatDiffers = "What should have happened, and what happened instead?\nWhat makes this case special, and which code handles it?"

// kindOf returns a hint on what to look for in a function that edits have changed. It claims only what the edits prove.
// In particular, the function may have no comment, or one that is silent about the broken rule.
func kindOf(edits ...zoo.Edit) string {
	const somethingWrong = "Part of it is wrong."
	var old, fresh []string
	for _, edit := range edits {
		if edit.Old == "" { // it replaces the whole function
			return somethingWrong
		}
		old, fresh = append(old, trimmedLines(edit.Old)...), append(fresh, trimmedLines(edit.New)...)
	}
	switch {
	case slices.Equal(slices.Sorted(slices.Values(old)), slices.Sorted(slices.Values(fresh))):
		return "It has the right lines, but in the wrong order."
	case includes(old, fresh):
		return "The code that is there is correct, but something is missing."
	case includes(fresh, old):
		return "It does too much: at least one line shouldn't be there."
	case differInOneLine(old, fresh):
		return "One of its lines is wrong."
	}
	return somethingWrong
}

func trimmedLines(text string) []string {
	return slicesx.Map(slices.Collect(strings.Lines(text)), strings.TrimSpace)
}

// includes reports whether deleting lines can leave some.
func includes(lines, some []string) bool {
	for _, line := range lines {
		if len(some) > 0 && some[0] == line {
			some = some[1:]
		}
	}
	return len(some) == 0
}

func differInOneLine(a, b []string) bool {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	return len(a) > 0 && len(b) > 0 && slices.Equal(a[1:], b[1:])
}

// leadFor returns the question to ask about a checker's finding, or "" if there is none. A question must suit
// everything that its checkers can find. For example, durability finds both a lost write and a store that won't open.
func leadFor(checker string) string {
	switch checker {
	case "inside":
		return "The simulator saw a node violate an invariant. Which code maintains that invariant?\nThe cause may be much earlier than the point where it was detected."
	case "durability":
		return "What was on the disk when the store stopped, and what did recovery do with it?\nDecide which is at fault: the write path or the recovery code."
	case "acknowledged", "errors", "told":
		return "What was the client told, and what was on the disk at that point?\nWhat did the store assume, and what could it actually know?"
	case "answers", "flags", "full", "model", "shell":
		return whatDiffers
	case "refusal":
		return "The store was given bad or unusual input, in a request or in a file.\nWhat should it have replied? Trace that input to the first code that could have checked it."
	case "api", "bytes":
		return "A byte slice changed while it was still in use. Who else has a reference to the same memory?"
	case "goroutines", "interleavings":
		return "Each operation works when it runs alone.\nWhat state do the operations share, and where can one interleave with another?"
	case "handles", "one-owner", "shares":
		return "Something here must have one owner at a time.\nHow is it acquired and released, and what keeps the others out?"
	case "linearizability":
		return "A client got a stale reply, or one that no order of the requests explains.\nWhich code sends that reply, and what must it check first?"
	case "bank", "isolation", "moment", "on-call":
		return "A transaction must read from one snapshot, and take effect atomically and at most once.\nIts commit must detect conflicts. Breaking which of these rules would explain the failure?"
	case "counter", "retried", "sessions", "versions":
		return "Follow one request from the client to the map and back, with any retries.\nHow does the store distinguish it from other requests, and what can the client know about its outcome?"
	case "addresses", "answered", "closed", "drain", "gap", "liveness", "second-act", "shared":
		return "Work that should have been done was late, or was not done at all.\nWhat did it need in order to make progress, and who should have provided that?"
	case "abandoned", "late", "patience":
		return "A wait has to end once its result is no longer needed.\nWho is waiting for whom here, what should end the wait, and what should happen then?"
	case "bounds", "page", "rest":
		return "Which resource is involved, and what is its limit?\nFind where it is used and counted, and what should happen at the limit or after use."
	case "capacity", "cost", "goodput", "pages", "resent":
		return "This is a performance bug, so look at the numbers.\nWhich work is needlessly repeated, deferred or concentrated in one place?"
	case "convergence", "replicas":
		return "The replicas should converge. Is one merely behind, or has it applied something different?\nFollow an entry from the leader's log to that node's map."
	case "seated":
		return "A healthy leader was deposed. Which node caused that, and why did the others go along with it?"
	case "crash":
		return "A process crashed without being killed. Where did it crash, and what does that code assume about its input?"
	}
	return ""
}
