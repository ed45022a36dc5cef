package judge

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/text/describe"
	"zeyrho/harness/internal/text/nodeoutput"
	"zeyrho/steps/01-map/kv"
)

// The checkers and the clients speak in the terms of the matrix and of Go. This file rewords them for a reader's store.

// plainWords holds our words for the errors of Go's HTTP client.
var plainWords = map[string]string{
	": context deadline exceeded": ": the client gave up waiting",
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
	return quoteOrGoError.ReplaceAllStringFunc(text, func(match string) string {
		if plain, known := plainWords[match]; known {
			return plain
		}
		return match
	})
}

// describeUnserved rewords a finding of check.Answered.
func describeUnserved(f check.Finding, h history.History) string {
	i := slices.IndexFunc(h.Ops, func(op history.Op) bool { return slices.Contains(f.Ops, op.ID) })
	excuse, _, found := strings.Cut(f.Reason, describe.NothingBroken)
	if i < 0 || !found {
		return f.Reason
	}
	op := h.Ops[i]
	return fmt.Sprintf("%sa request failed while the judge was injecting no fault. Client %d sent a %s of %.60q at %.3f s: %s.",
		excuse, op.Client, op.Kind, op.Key, time.Duration(op.Call).Seconds(), whyFailed(op))
}

// whyFailed returns op's error, without the client's words on the request and its outcome.
func whyFailed(op history.Op) string {
	_, why, named := strings.Cut(op.Error, fmt.Sprintf(" %q: ", op.Key))
	if !named {
		return op.Error
	}
	return strings.TrimPrefix(why, kv.ErrUnknown.Error()+": ")
}

// withoutLastError removes the error that check.Live quotes, which may be the judge's own doing.
func withoutLastError(reason string, h history.History) string {
	for _, op := range slices.Backward(h.Ops) {
		if op.Error != "" {
			reason = strings.Replace(reason, describe.LastError(op), "", 1)
		}
	}
	return reason
}
