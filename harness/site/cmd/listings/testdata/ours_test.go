// Tests of our stage 08 that a reader's store need not pass, so they are not in its folder.

package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// lead has a leader with these entries send until a follower with those has them all.
// It returns the size of each message.
func lead(t *testing.T, ours, theirs []Entry) (sizes []int64) {
	n := nodeWith(t)
	n.log.Append(ours...)
	elect(n, 3)

	other := nodeWith(t) // the current directory is now the follower's
	other.log.Append(theirs...)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var args AppendEntriesArgs
		must(json.NewDecoder(r.Body).Decode(&args))
		locked(n, func() { sizes = append(sizes, r.ContentLength) })
		w.Write(toJSON(other.AppendEntries(args)))
	}))
	defer server.Close()

	p := n.peers[0]
	p.addr = server.Listener.Addr().String()
	for range 100 {
		locked(n, func() { n.sendEntries(p) })
		if p.matchIndex == len(ours) {
			break
		}
	}
	if string(toJSON(other.log.From(1)...)) != string(toJSON(ours...)) {
		t.Fatalf("the logs still differ after %d messages", len(sizes))
	}
	return sizes
}

// writes returns the entries first to last, each with a value of this size.
func writes(first, last, term, size int) []Entry {
	entries := puts(first, last)
	for i := range entries {
		entries[i].Term = term
		entries[i].Command.Value = make([]byte, size)
	}
	return entries
}

func TestOursRepairsALongTailInFewRoundTrips(t *testing.T) {
	const shared = 2000
	for differing, want := range map[int]int{10: 2, 500: 5, 800: 5} {
		ours := append(writes(1, shared, 1, 8), writes(shared+1, shared+differing, 2, 8)...)
		if got := len(lead(t, ours, writes(1, shared+differing, 1, 8))); got != want {
			t.Errorf("%d entries differ: the repair took %d round trips, not %d", differing, got, want)
		}
	}
}

func TestOursSendsLargeValuesOneAtATime(t *testing.T) {
	for _, size := range lead(t, writes(1, 4, 1, 1<<20), nil) {
		if size > 2<<20 {
			t.Errorf("a message has %d bytes", size)
		}
	}
}

func TestOursRefusesWhatItWouldIgnore(t *testing.T) {
	for _, c := range []struct{ op, path, header, body, want string }{
		{"txn", "/txn", "", "{} \n", ""},
		{"txn", "/txn", "If-Match", "{}", "conditions in its body"},
		{"txn", "/txn", "If-None-Match", "{}", "conditions in its body"},
		{"txn", "/txn", "", `{} {"if":{"a":1}}`, "nothing after it"},
		{"txn", "/txn", "", "{}}", "nothing after it"},
		{"txn", "/txn", "", `{"iff":{"a":1}}`, "unknown field"},
		{"put", "/kv/", "", "40", "want /kv/KEY"},
	} {
		r := httptest.NewRequest("POST", c.path, strings.NewReader(c.body))
		if c.header != "" {
			r.Header.Set(c.header, "*")
		}
		_, err := parse(c.op, r)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}
