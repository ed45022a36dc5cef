package stages

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cases"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/describe"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/rig"
)

// Level is a set of promises that somebody else's store may keep. Each of its scenarios has
// one cell.
type Level struct {
	Name      string
	Scenarios []rig.Scenario
}

// Levels returns the levels for one server or, with cluster, for three nodes, easiest first.
func Levels(cluster bool) []Level {
	if cluster {
		return []Level{
			{"three nodes are one map", inColumn(rig.YourNodes, helloQuestion(), withoutSlashKeys(cases.BaselineCase()), cases.ContentionCase())},
			{"and stay one", inColumn(rig.YourNodes, leaderDiesQuestion(), allDieQuestion(), onTheDisksQuestion(replaceByElection), splitQuestion(), leaderPausedQuestion(), forgottenVoteQuestion(), staleLogQuestion(), lateMessageQuestion(), figure8Question())},
		}
	}
	return []Level{
		{"a map", withoutRetries(inColumn(rig.YourServer, helloQuestion(), withoutSlashKeys(cases.BaselineCase()), contentionWithRaceQuestion()))},
		{"it keeps its word", durabilityQuestions()},
		{"it does nothing twice", inColumn(rig.YourServer, ifEndpointExists("/sessions", retriedRequestsQuestion()), ifEndpointExists("/sessions", cases.LostReplyAndKillCase()))},
		{"several keys at once", inColumn(rig.YourServer, ifEndpointExists("/txn", transactionsQuestion()))},
		{"it has manners", inColumn(rig.YourServer, cases.ClientPausedCase(), cases.RollingRestartCase())},
	}
}

// durabilityQuestions returns the scenarios that ask whether one server keeps its acknowledged writes.
func durabilityQuestions() []rig.Scenario {
	return withoutRetries(inColumn(rig.YourServer, cases.KillCase(), cases.KillRestartCase(), ghostQuestion(), onTheDiskQuestion(), diskFullQuestion()))
}

func retriedRequestsQuestion() rig.Scenario {
	return withProbesFirst("numbers", cases.LostReplyCase(), (*prober).sessionProbes)
}

func transactionsQuestion() rig.Scenario {
	return withProbesFirst("txns", transfersAtOnceQuestion(), (*prober).txnProbes, (*prober).txnProbesAfterRestart)
}

// inColumn returns copies of scenarios whose cells are in one of the reader's columns, where they must pass.
// It panics if a scenario has several cells, or settings that only our steps understand.
func inColumn(column string, all ...rig.Scenario) (placed []rig.Scenario) {
	for _, s := range all {
		if len(s.Cells) != 1 {
			panic(fmt.Sprintf("the question %s has %d cells, and must have one", s.Name, len(s.Cells)))
		}
		c := s.Cells[0]
		if c.Flags != nil || c.Syncs != nil || c.Lazy {
			panic(fmt.Sprintf("the question %s sets Flags, Syncs or Lazy, which a reader's store cannot be given", s.Name))
		}
		c.Column, c.World, c.Question = column, rig.Real, s.Question
		s.Cells = []rig.Cell{c.MustPass()}
		placed = append(placed, s)
	}
	return placed
}

// withoutRetries turns off retries of writes, so that mistakes with retries show up at their own level.
func withoutRetries(all []rig.Scenario) []rig.Scenario {
	for _, s := range all {
		s.Cells[0].Plain = true
	}
	return all
}

// withoutSlashKeys avoids keys with a slash: many frameworks take %2F for a slash, or refuse it.
func withoutSlashKeys(s rig.Scenario) rig.Scenario {
	s.Cells[0].Run = func(r *rig.Run) { cases.SingleUserLoad(r, "kä&6") }
	return s
}

// WithLevels adds the cells of the levels and of the chapters to the scenarios in all, and appends
// the scenarios that exist only there.
func WithLevels(all []rig.Scenario) []rig.Scenario {
	for _, s := range yourScenarios() {
		i := slices.IndexFunc(all, func(o rig.Scenario) bool { return o.Name == s.Name })
		if i < 0 {
			all = append(all, s)
		} else if _, has := all[i].Cell(s.Cells[0].Column, rig.Real); !has {
			all[i].Cells = append(all[i].Cells, s.Cells...)
		}
	}
	return all
}

// yourScenarios returns every scenario for a reader's store, some of them more than once.
func yourScenarios() (all []rig.Scenario) {
	for _, l := range slices.Concat(Levels(false), Levels(true), chapterQuestions(LastChapter), Parts(), Challenges()) {
		all = append(all, l.Scenarios...)
	}
	for n := 1; n < LastChapter; n++ {
		_, next := Chapters(n)
		all = append(all, next...)
	}
	return all
}

// Lacks reports whether a status says that a server has nothing at a path.
func Lacks(status int) bool {
	return status == http.StatusNotFound || status == http.StatusMethodNotAllowed || status == http.StatusNotImplemented
}

// Absent is the kind of event that names a feature the store lacks. The scenario was
// skipped.
const Absent = "absent"

// skipUnreadableMessages skips a question that only a store with the messages of the pages can be asked.
func skipUnreadableMessages(r *rig.Run) {
	lacks := "messages that the harness can read"
	if c, ok := r.OnlyCluster(); ok && tap(c) != nil && tap(c).Err() != nil {
		lacks += fmt.Sprintf(" (%v)", tap(c).Err())
	}
	r.Rec.Event(history.Event{Kind: Absent, Text: lacks})
}

// recordGap records that a part of the question cannot be asked of this store, however often it is tried.
func recordGap(r *rig.Run, what string) { r.Rec.Event(history.Event{Kind: cause.Gap, Text: what}) }

// ifEndpointExists makes s run only if the store has something at path.
func ifEndpointExists(path string, s rig.Scenario) rig.Scenario {
	run := s.Cells[0].Run
	s.Cells[0].Run = func(r *rig.Run) {
		a := r.Curl(rig.Request{Method: http.MethodPost, Path: path, Body: "{}"}, r.TheServer().Addr)
		if a.Response != nil && Lacks(a.StatusCode) {
			r.Rec.Event(history.Event{Kind: Absent, Text: "POST " + path})
			return
		}
		run(r)
	}
	return s
}

// transfersAtOnceQuestion moves money with POST /txn, on condition that neither account has changed
// since it was read.
func transfersAtOnceQuestion() rig.Scenario {
	s := cases.MultiKeyCase()
	s.Cells[0].Checkers = rig.With([]check.Checker{check.Witness("txn")}, s.Cells[0].Checkers...)
	s.Cells[0].Run = func(r *rig.Run) {
		cases.Transfers(r, transferInTxn)
		r.Expect("txn", true, describe.AsPromised)
	}
	return s
}

func transferInTxn(w *rig.Worker, from, to string, amount int) {
	a, b, x, y := w.Get(from), w.Get(to), 0, 0
	fmt.Sscan(a.Value, &x)
	fmt.Sscan(b.Value, &y)
	q := rig.Request{Method: http.MethodPost, Path: "/txn", Body: fmt.Sprintf(`{"if":{"%s":%d,"%s":%d},"put":{"%s":"%d","%s":"%d"}}`,
		from, a.Version, to, b.Version, from, x-amount, to, y+amount)}
	call := w.Rec.Begin(history.Op{Kind: history.Txn})
	got, said := w.R.CurlLeader(q), history.Answer{Outcome: history.OK, Status: history.Conflict}
	_, err := fmt.Sscanf(strings.Join(strings.Fields(got.Text), ""), `{"version":%d`, &said.Version)
	said.Writes = []history.Item{{Key: from, Value: fmt.Sprint(x - amount)}, {Key: to, Value: fmt.Sprint(y + amount)}}
	switch {
	case got.Err != nil:
		said.Outcome, said.Status, said.Error = history.Unknown, "", got.Err.Error()
	case got.StatusCode == http.StatusOK && err == nil:
		said.Status = history.Done
	case got.StatusCode != http.StatusPreconditionFailed:
		said.Outcome, said.Status, said.Error = history.Unknown, "", got.String()
		w.R.Expect("txn", false, "asked:      %s\nanswered:   %s\nexpected:   200 OK, and the body {\"version\":%d}; or 412 if a key is at a different version", q, got, max(a.Version, b.Version)+1)
	}
	if said.Status != history.Done {
		said.Version = 0
	}
	call.End(said)
}

// ghostQuestion kills the store right after a delete. No remaining value carries the delete's
// version, yet that version must not be handed out again. One of the values is not valid
// text.
func ghostQuestion() rig.Scenario {
	return rig.Scenario{
		Name: "ghost", Question: "The last change before kill -9 was a delete: does the next write get a version that has never been used?",
		Cells: []rig.Cell{{Checkers: []check.Checker{rig.AnsweredWithoutFaults, check.Durable, check.Versions, check.Coverage(check.Need{OK: 15, Faults: []string{"kill -9"}})}, Run: func(r *rig.Run) {
			for i := range 3 {
				r.Load("warm-up", 1, func(w *rig.Worker) {
					w.Put("bytes", "caf\xe9 \x00\xff "+w.Value(), nil)
					w.Put("k1", w.Value(), nil)
					w.Delete("k1", nil)
				})
				r.RecordFault("store", "kill -9, and restart")
				r.KillAndRestart()
				r.Load("warm-up", 1, func(w *rig.Worker) { w.Put(fmt.Sprint("next", i), w.Value(), nil) })
			}
			r.ReadBack("bytes", "k1")
		}}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"versions": "After a restart, versions must continue from the highest ever handed out, which may be higher than any left in the map.",
			},
		},
	}
}
