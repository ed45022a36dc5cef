package scenario

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"strings"
	"time"

	"zeyrho/harness/internal/feature"
	"zeyrho/harness/real"
)

// The functions in this file check that good flags of steps 03 and 04 have an effect. The effect
// itself is examined by package parts; here it is enough to see that the value arrives.

// startWithFlags starts another server with flags.
func (r *Run) startWithFlags(name string, flags ...string) *serverProc {
	s := r.newServer(name, flags...)
	if !feature.Journal.In(r.cell.Column) {
		s.dir = ""
	}
	s.server = r.launch(r.adapter.serverSpec(s, "127.0.0.1:0", nil))
	r.adapter.awaitReady(s)
	return s
}

// statusCounters is what GET /status says.
type statusCounters struct {
	Sessions int
	Last     int `json:"last_version"`
	Synced   int `json:"synced_version"`
}

func (r *Run) countersOf(s *serverProc) (f statusCounters) {
	a := r.send(opTimeout, httpRequest{method: "GET", path: "/status"}, s.addr)
	r.must(a.err)
	r.must(json.Unmarshal([]byte(a.body), &f))
	return f
}

// putAt writes one key, and returns the status of the answer.
func (r *Run) putAt(s *serverProc) int {
	a := r.send(opTimeout, httpRequest{method: "PUT", path: "/kv/flagged", body: "v"}, s.addr)
	r.must(a.err)
	return a.StatusCode
}

// serverFlags tries -sessions and -verbose. With a journal, it also leaves -sync at its default.
func (r *Run) serverFlags() {
	s := r.startWithFlags("verbose", "-sessions", "2", "-verbose")
	defer s.server.Kill()
	for range 3 {
		r.must(r.send(opTimeout, httpRequest{method: "POST", path: "/sessions"}, s.addr).err)
	}
	r.putAt(s)
	f := r.countersOf(s)
	r.expect("flags", f.Sessions == 2, "with -sessions 2, the server remembers %d of three sessions", f.Sessions)
	if feature.Journal.In(r.cell.Column) {
		r.expect("flags", f.Last > 0 && f.Synced == f.Last, "without -sync, entry %d has been acknowledged, and the journal is synced up to entry %d", f.Last, f.Synced)
	}
	err := r.within(opTimeout, "the log names the request", func() bool { return strings.Contains(s.server.Stderr(), "/kv/flagged") })
	r.expectInTime("flags", err == nil, "with -verbose, a put must be logged%s", errSuffix(err))
}

// journalFlags tries -sync, -queue-wait and dump.
func (r *Run) journalFlags() {
	never := r.startWithFlags("never", "-sync", "never")
	defer never.server.Kill()
	r.putAt(never)

	lazy := r.startWithFlags("lazy", "-sync", "100ms")
	defer lazy.server.Kill()
	r.putAt(lazy)
	r.sleep(100 * time.Millisecond)
	err := r.within(time.Second, "the write is synced", func() bool {
		f := r.countersOf(lazy)
		return f.Last > 1 && f.Synced == f.Last
	})
	r.expectInTime("flags", err == nil, "with -sync 100ms, a write must be synced although no other follows%s", errSuffix(err))
	f := r.countersOf(never)
	r.expect("flags", f.Synced < f.Last, "with -sync never, entry %d has been acknowledged, and the journal is synced up to entry %d", f.Last, f.Synced)

	hasty := r.startWithFlags("hasty", "-queue-wait", "1ns")
	defer hasty.server.Kill()
	err = r.within(time.Second, "a put is refused", func() bool { return r.putAt(hasty) == http.StatusServiceUnavailable })
	r.expectInTime("flags", err == nil, "with -queue-wait 1ns, writes must be refused for having waited too long%s", errSuffix(err))
	r.checkDump(lazy.dir)
}

// checkDump prints the journal in dir, which holds the write of putAt.
func (r *Run) checkDump(dir string) {
	before := r.readJournal(dir)
	p := r.launch(real.Spec{Name: "dump", Path: r.program(), Args: []string{"dump", "-dir", dir}})
	exit, err := r.awaitExit(p)
	r.must(err)
	const write = `put "flagged" "v"`
	r.expect("flags", exit.Code == 0 && strings.Contains(p.Stdout(), write), "dump must show %s. It %v and printed %s", write, exit, quoteShort(p.Stdout()))
	r.expect("flags", maps.EqualFunc(before, r.readJournal(dir), bytes.Equal), "dump must leave the journal as it was")
}
