package scenario

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/real"
)

// The columns of a reader's own store, which are not in the matrix: one server, and three
// nodes. They stand beside the steps that promise the same.
const (
	YourServer = "04-yours"
	YourNodes  = "07-yours"
)

// Level is what a store may promise that somebody else has written. Each of its scenarios has
// one cell.
type Level struct {
	Name      string
	Scenarios []Scenario
}

// Levels returns the levels of one server, or those of three nodes, the easiest first.
func Levels(cluster bool) []Level {
	if cluster {
		return []Level{
			{"three nodes are one map", on(YourNodes, hello(), wordless(baseline()), from(contention(), "03"))},
			{"and stay one", on(YourNodes, leaderDies(), allDie(), split(), leaderPaused(), forgottenVote())},
		}
	}
	kill := from(killRestart(), "03") // the first loss is easier to see if nothing is written over it
	kill.Name = "kill"
	return []Level{
		{"a map", plain(on(YourServer, hello(), wordless(baseline()), from(contention(), "03")))},
		{"it keeps what it says", plain(on(YourServer, kill, from(killRestart(), "04"), ghost(), onTheDisk(), diskFull()))},
		{"it does nothing twice", on(YourServer, ifThereIs("/sessions", begins("numbers", from(lostReply(), "03"), (*guest).numbered)), ifThereIs("/sessions", from(lostReplyAndKill(), "04")))},
		{"several keys at once", on(YourServer, ifThereIs("/txn", begins("txns", transfersAtOnce(), (*guest).transacted, (*guest).kept)))},
		{"it has manners", on(YourServer, from(clientPaused(), "03"), from(rollingRestart(), "04"))},
	}
}

// on puts the cells of scenarios into a column, where all have to pass.
func on(column string, all ...Scenario) []Scenario {
	for _, s := range all {
		c := s.Cells[0]
		s.Cells[0] = Cell{Column: column, World: Real, Expect: Pass, Patience: c.Patience, Bare: c.Bare, Run: c.Run, Checkers: c.Checkers}
	}
	return all
}

// plain lets nobody ask twice, so that what is wrong with retries shows at a level of its own.
func plain(all []Scenario) []Scenario {
	for _, s := range all {
		s.Cells[0].Plain = true
	}
	return all
}

// from returns a scenario with the one cell that asks what it asks of a step.
func from(s Scenario, column string) Scenario {
	c, _ := s.Cell(column, Real)
	s.Cells = []Cell{c}
	return s
}

// wordless asks for no key with a slash: many frameworks take %2F for one, or refuse it.
func wordless(baseline Scenario) Scenario {
	s := from(baseline, "03")
	s.Cells[0].Run = func(r *Run) { alone(r, "kä&6") }
	return s
}

// WithLevels adds the cells of the levels to scenarios, and scenarios that have no others.
func WithLevels(all []Scenario) []Scenario {
	for _, l := range slices.Concat(Levels(false), Levels(true)) {
		for _, s := range l.Scenarios {
			if i := slices.IndexFunc(all, func(o Scenario) bool { return o.Name == s.Name }); i >= 0 {
				all[i].Cells = append(all[i].Cells, s.Cells...)
			} else {
				all = append(all, s)
			}
		}
	}
	return all
}

// Lacks reports whether a status says that a server has nothing at a path.
func Lacks(status int) bool {
	return status == http.StatusNotFound || status == http.StatusMethodNotAllowed || status == http.StatusNotImplemented
}

// Absent is the kind of the event that says what a store does not have, so that nothing was
// asked of it.
const Absent = "absent"

// ifThereIs asks a store only what it has a path for.
func ifThereIs(path string, s Scenario) Scenario {
	run := s.Cells[0].Run
	s.Cells[0].Run = func(r *Run) {
		a := r.curl(ask{method: http.MethodPost, path: path, body: "{}"}, r.theServer().addr)
		if a.Response != nil && Lacks(a.StatusCode) {
			r.rec.Event(history.Event{Kind: Absent, Text: "POST " + path})
			return
		}
		run(r)
	}
	return s
}

// transfersAtOnce moves money with POST /txn, on the condition that both accounts are as they
// were seen.
func transfersAtOnce() Scenario {
	s := from(multiKey(), "03")
	s.Cells[0].Checkers = with([]check.Checker{check.Witness("txn")}, s.Cells[0].Checkers...)
	s.Cells[0].Run = func(r *Run) {
		r.transfers((*worker).atOnce)
		r.expect("txn", true, "as promised")
	}
	return s
}

func (w *worker) atOnce(from, to string, amount int) {
	a, b, x, y := w.get(from), w.get(to), 0, 0
	fmt.Sscan(a.Value, &x)
	fmt.Sscan(b.Value, &y)
	q := ask{method: http.MethodPost, path: "/txn", body: fmt.Sprintf(`{"if":{"%s":%d,"%s":%d},"put":{"%s":"%d","%s":"%d"}}`,
		from, a.Version, to, b.Version, from, x-amount, to, y+amount)}
	call := w.rec.Begin(history.Op{Kind: history.Txn})
	got, said := w.r.curl(q, w.r.theServer().addr), history.Answer{Outcome: history.OK, Status: history.Conflict}
	_, err := fmt.Sscanf(strings.Join(strings.Fields(got.body), ""), `{"version":%d`, &said.Version)
	said.Writes = []history.Item{{Key: from, Value: fmt.Sprint(x - amount)}, {Key: to, Value: fmt.Sprint(y + amount)}}
	switch {
	case got.err != nil:
		said.Outcome, said.Status, said.Error = history.Unknown, "", got.err.Error()
	case got.StatusCode == http.StatusOK && err == nil:
		said.Status = history.Done
	case got.StatusCode != http.StatusPreconditionFailed:
		said.Outcome, said.Status, said.Error = history.Unknown, "", got.String()
		w.r.expect("txn", false, "asked:      %s\nanswered:   %s\nhas to be:  200 OK, and the body {\"version\":%d}; or 412 if a key is at another version", q, got, max(a.Version, b.Version)+1)
	}
	if said.Status != history.Done {
		said.Version = 0
	}
	call.End(said)
}

// ghost kills the store when the last thing that happened was a delete: its version is in no
// value that is left, and must not be given out again. One value is no text.
func ghost() Scenario {
	return Scenario{
		Name: "ghost", Question: "The last change before kill -9 was a delete: does the next write get a version that nobody had before?",
		Cells: []Cell{{Checkers: []check.Checker{undisturbed, check.Durable, check.Versions, check.Coverage(check.Need{OK: 15, Faults: []string{"kill -9"}})}, Run: func(r *Run) {
			for i := range 3 {
				r.load("warm-up", 1, func(w *worker) {
					w.put("bytes", "caf\xe9 \x00\xff "+w.value(), nil)
					w.put("k1", w.value(), nil)
					w.delete("k1", nil)
				})
				r.happens("store", "kill -9, and restart")
				r.bounce()
				r.load("warm-up", 1, func(w *worker) { w.put(fmt.Sprint("next", i), w.value(), nil) })
			}
			r.quiet("bytes", "k1")
		}}},
	}
}

// onTheDisk looks into DIR while nobody writes: what was acknowledged must not be in the
// memory of the operating system alone. A kill cannot show that, for it outlives the process.
func onTheDisk() Scenario {
	return Scenario{
		Name: "on-the-disk", Question: "The power may fail right after an answer: is the change on the disk by then?",
		Cells: []Cell{{Checkers: []check.Checker{undisturbed, check.Witness("synced")}, Run: func(r *Run) {
			if !real.TellsDirty(r.theServer().dir) {
				r.must(errors.New("this system does not say what is on its disk: that takes Linux 6.5, and files that are on a disk and not in memory"))
			}
			r.load("warm-up", 1, func(w *worker) {
				for range 5 {
					w.asks++
					w.synced(history.Op{Kind: history.Put, Key: "k", Value: check.MakeValue(w.n, w.asks, 20_000)})
					w.synced(history.Op{Kind: history.Delete, Key: "k"})
				}
			})
		}}},
	}
}

// synced makes a change, and looks whether one of the files that it has changed is on the disk
// as a whole.
func (w *worker) synced(op history.Op) {
	dir := w.r.theServer().dir
	w.r.idle(30 * time.Millisecond) // the clock of a file system is coarse
	before := time.Now()
	if w.do(op).Outcome != history.OK {
		return
	}
	dirty, clean := real.Changed(dir, before)
	switch {
	case len(clean) > 0:
		w.r.expect("synced", true, "as promised")
	case len(dirty) > 0:
		w.r.expect("synced", false, "a %s was acknowledged, and what it changed in %s is not on the disk yet: if the power fails now, it is gone", op.Kind, strings.Join(dirty, ", "))
	default:
		w.r.expect("synced", false, "a %s was acknowledged, and no file in DIR has changed", op.Kind)
	}
}

// diskFull lets the disk be full in the middle of a write, which leaves half of it there. The
// store may end over that. With more room it has to start again.
func diskFull() Scenario {
	return Scenario{
		Name: "disk-full", Question: "The disk is full in the middle of a write: does the store start again, and keep what it is told then?",
		Cells: []Cell{{Run: fullDisk, Checkers: []check.Checker{
			undisturbed, check.Durable, check.Versions, living(3), check.Coverage(check.Need{OK: 100, Faults: []string{"no file may grow"}}),
		}}},
	}
}
