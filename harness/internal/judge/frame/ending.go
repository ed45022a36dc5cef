package frame

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"unicode/utf8"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/judge/requests"
)

// End follows every story in which nothing has gone wrong. The store gets a few last writes, the power fails
// everywhere, and the frame looks again at all that the test has seen.
func (f *Frame) End() {
	if !f.features.Sharded { // only the story's model knows where a new key belongs
		f.writeLast()
	}
	if f.Failed() {
		return
	}
	f.r.Rec.Event(history.Event{Kind: history.Note, Node: "ending", Code: cause.Ending, Text: "the story is over; all nodes are restarted from their disks"})
	if !f.store.FailPower() {
		return
	}

	f.r.BeginLastLook()
	f.listEverything()
	f.retryLastWrites()
	if !f.features.Sharded {
		key := f.newKey("last") // its version must be new
		f.write(f.put(key, 0))
		read := requests.Request{Form: requests.Form{Verb: requests.Get}, Key: key}.HTTP()
		if a, ok := f.ask(read); ok && !a.OK() {
			f.fail(history.Event{}, read, a, "200 OK, and the value that was just written")
		}
	}
	if f.features.Sessions && !f.features.Sharded {
		f.openSession() // its name must be new
	}
	if !f.Failed() {
		f.r.Expect(Checker, true, "the history of the last look decides")
	}
}

// writeLast ends with a delete, whose version no remaining key carries.
func (f *Frame) writeLast() {
	f.retryLastWrites() // the node that answers now may not be the one that answers after the restart
	if f.features.Sessions {
		f.useSession()
	}
	f.drawLast()
	if f.features.Txns {
		f.transact()
	}
	key := f.newKey("deleted")
	f.write(f.put(key, 0))
	f.write(deleteOf(key))
}

// listEverything reads all keys, page by page.
func (f *Frame) listEverything() {
	prefixes := []string{""}
	if f.features.Sharded {
		prefixes = shardsIn(f.r.History())
	}
	for _, prefix := range prefixes {
		for after, more := "", true; more; {
			after, more = f.listPage(prefix, after)
		}
	}
}

// listPage reads the page that follows the key after. It returns that page's last key.
func (f *Frame) listPage(prefix, after string) (last string, more bool) {
	query := url.Values{}
	for name, value := range map[string]string{"prefix": prefix, "after": after} {
		if value != "" {
			query.Set(name, value)
		}
	}
	q := curl.Request{Method: http.MethodGet, Path: (&url.URL{Path: "/kv", RawQuery: query.Encode()}).String()}
	a, ok := f.ask(q)
	if !ok || f.isOutOfReach(a) {
		return "", false
	}
	items, more, ok := a.Page()
	if !ok || more && (len(items) == 0 || items[len(items)-1].Key <= after) {
		f.fail(history.Event{}, q, a, "200 OK, and the next page of the list")
		return "", false
	}
	if more {
		last = items[len(items)-1].Key
	}
	return last, more
}

// isOutOfReach reports whether no group serves a key at the moment, because it is frozen or locked.
func (f *Frame) isOutOfReach(a curl.Reply) bool {
	return f.features.Sharded && (a.StatusCode == http.StatusMisdirectedRequest || a.StatusCode == http.StatusLocked)
}

// shardsIn returns the first characters of all keys that were written, or may have been.
func shardsIn(h history.History) []string {
	shards := map[string]bool{}
	add := func(key string) {
		_, size := utf8.DecodeRuneInString(key)
		shards[key[:size]] = true
	}
	for _, op := range h.Ops {
		if op.Kind == history.Put || op.Kind == history.Delete {
			add(op.Key)
		}
		for _, item := range op.Writes {
			add(item.Key)
		}
	}
	return slices.Sorted(maps.Keys(shards))
}

// retryLastWrites sends the last write of each session again. It must get its first answer.
func (f *Frame) retryLastWrites() {
	for _, first := range f.r.Requests.LastWrites() {
		a, ok := f.ask(first.Request)
		if !ok || f.isOutOfReach(a) {
			continue
		}
		if a.StatusCode != first.Reply.StatusCode || a.OK() && a.Version() != first.Reply.Version() {
			e := history.Event{Code: cmp.Or(CauseOf(a), cause.RetryDiffers)}
			expected := fmt.Sprintf("%s: the answer that this request got the first time", first.Reply)
			if a.OK() && first.Reply.OK() && a.Version() > first.Reply.Version() {
				expected += ". A later version suggests that it was applied twice"
			}
			f.fail(e, first.Request, a, expected)
		}
	}
}

// ReachedEnding reports whether a run has come as far as the restart of its ending. Its story was right then.
func ReachedEnding(h history.History) bool {
	return slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Code == cause.Ending })
}

// Ended is the checker for the frame itself. A run whose last look is missing has shown too little.
var Ended = check.Witness(Checker)
