package judge

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
	"zeyrho/steps/01-map/kv"
)

// The checkers and the clients speak in the terms of the matrix and of Go. This file rewords them for a reader's store.

// plainWords holds our words for the errors of Go's HTTP client.
var plainWords = map[string]string{
	": context deadline exceeded": ": the client timed out",
	": unexpected EOF":            ": the connection was closed",
	": EOF":                       ": the connection was closed",
}

// quoteOrGoError matches a key of plainWords, or a quotation, which may hold the store's own words.
var quoteOrGoError = regexp.MustCompile(`"(\\.|[^"\\\n])*"|: (context deadline exceeded|(unexpected )?EOF)\b`)

// rewordErrors rewords the clients' errors in text.
func rewordErrors(text string, h history.History) string {
	if _, found := nodeoutput.FirstTraceback(h); found { // the likelier reason for a closed connection
		text = strings.ReplaceAll(text, curl.KeepAliveRule, "")
	}
	return quoteOrGoError.ReplaceAllStringFunc(text, func(match string) string { return cmp.Or(plainWords[match], match) })
}

// inReadersWords returns checkers whose complaints about missing answers are written for a reader's store.
func inReadersWords(checkers []check.Checker) (all []check.Checker) {
	for _, checker := range checkers {
		all = append(all, func(h *history.History) check.Finding {
			f := checker(h)
			switch {
			case f.Verdict != check.Violation:
			case f.Checker == cause.AnsweredChecker:
				i := slices.IndexFunc(h.Ops, func(op history.Op) bool { return op.ID == f.Ops[0] })
				f.Reason = describeUnserved(h.Ops[i])
			case f.Checker == cause.LivenessChecker: // it quotes the last error, which may be the judge's own doing
				return checker(withoutErrors(*h))
			}
			return f
		})
	}
	return all
}

func describeUnserved(op history.Op) string {
	return fmt.Sprintf("a request failed while the judge was injecting no fault. Client %d sent a %s of %.60q at %.3f s: %s.",
		op.Client, op.Kind, op.Key, time.Duration(op.Call).Seconds(), whyFailed(op))
}

func withoutErrors(h history.History) *history.History {
	h.Ops = slices.Clone(h.Ops)
	for i := range h.Ops {
		h.Ops[i].Error = ""
	}
	return &h
}

// whyFailed returns op's error, without the client's words on the request and its outcome. A client is
// a process of its own, and a history keeps only the text of its error.
func whyFailed(op history.Op) string {
	_, why, named := strings.Cut(op.Error, fmt.Sprintf(" %q: ", op.Key))
	if !named {
		return op.Error
	}
	return strings.TrimPrefix(why, kv.ErrUnknown.Error()+": ")
}
