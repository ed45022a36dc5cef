//go:build !nohttp

package matrix

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"strings"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/real"
)

// The functions in this file check that good flags of steps 03 and 04 have an effect. The effect
// itself is examined by the steps' own tests; here it is enough to see that the value arrives.

// startWithFlags starts another server with flags.
func startWithFlags(r *rig.Run, name string, flags ...string) *rig.Server {
	s := adapterOf(r).newServer(name, flags...)
	s.Start()
	return s
}

// statusCounters is what GET /status says.
type statusCounters struct {
	Sessions int
	Last     int `json:"last_version"`
	Synced   int `json:"synced_version"`
}

func countersOf(r *rig.Run, s *rig.Server) (f statusCounters) {
	a := r.Send(rig.OpTimeout, curl.Request{Method: "GET", Path: "/status"}, s.Addr)
	r.Must(a.Err)
	r.Must(json.Unmarshal([]byte(a.Text), &f))
	return f
}

// putAt writes one key, and returns the status of the answer.
func putAt(r *rig.Run, s *rig.Server) int {
	a := r.Send(rig.OpTimeout, curl.Request{Method: "PUT", Path: "/kv/flagged", Body: "v"}, s.Addr)
	r.Must(a.Err)
	return a.StatusCode
}

// serverFlags tries -sessions and -verbose. With a journal, it also leaves -sync at its default.
func serverFlags(r *rig.Run) {
	s := startWithFlags(r, "verbose", "-sessions", "2", "-verbose")
	defer s.Process.Kill()
	for range 3 {
		r.Must(r.Send(rig.OpTimeout, curl.Request{Method: "POST", Path: "/sessions"}, s.Addr).Err)
	}
	putAt(r, s)
	f := countersOf(r, s)
	r.Expect("flags", f.Sessions == 2, "with -sessions 2, the server remembers %d of three sessions", f.Sessions)
	if feature.Journal.In(column(r)) {
		r.Expect("acknowledged", f.Last > 0 && f.Synced == f.Last,
			"entry %d has been acknowledged, and the log counts itself synced up to entry %d. A restart would take damage after that for a torn write, and truncate it", f.Last, f.Synced)
	}
	err := r.Within(rig.OpTimeout, "the log names the request", func() bool { return strings.Contains(s.Process.Stderr(), "/kv/flagged") })
	r.ExpectAwaited("flags", err, "with -verbose, a put must be logged%s", describe.ErrorSuffix(err))
}

// journalFlags tries -sync, -queue-wait and dump.
func journalFlags(r *rig.Run) {
	never := startWithFlags(r, "never", "-sync", "never")
	defer never.Process.Kill()
	putAt(r, never)

	lazy := startWithFlags(r, "lazy", "-sync", "100ms")
	defer lazy.Process.Kill()
	putAt(r, lazy)
	r.Sleep(100 * time.Millisecond)
	err := r.Within(time.Second, "the write is synced", func() bool {
		f := countersOf(r, lazy)
		return f.Last > 1 && f.Synced == f.Last
	})
	r.ExpectAwaited("flags", err, "with -sync 100ms, a write must be synced although no other follows%s", describe.ErrorSuffix(err))
	f := countersOf(r, never)
	r.Expect("flags", f.Synced < f.Last, "with -sync never, entry %d has been acknowledged, and the journal is synced up to entry %d", f.Last, f.Synced)

	hasty := startWithFlags(r, "hasty", "-queue-wait", "1ns")
	defer hasty.Process.Kill()
	err = r.Within(time.Second, "a put is refused", func() bool { return putAt(r, hasty) == http.StatusServiceUnavailable })
	r.ExpectAwaited("flags", err, "with -queue-wait 1ns, writes must be refused for having waited too long%s", describe.ErrorSuffix(err))
	checkDump(r, lazy.Dir)
}

// checkDump prints the journal in dir, which holds the write of putAt.
func checkDump(r *rig.Run, dir string) {
	before := readJournal(r, dir)
	p := adapterOf(r).run.Launch(real.Spec{Name: "dump", Path: stepProgram(r), Args: []string{"dump", "-dir", dir}})
	exit, err := r.AwaitExit(p)
	r.Must(err)
	const write = `put "flagged" "v"`
	r.Expect("flags", exit.Code == 0 && strings.Contains(p.Stdout(), write), "dump must show %s. It %v and printed %s", write, exit, describe.QuotedExcerpt(p.Stdout()))
	r.Expect("flags", maps.EqualFunc(before, readJournal(r, dir), bytes.Equal), "dump must leave the journal as it was")
}
