package matrix

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/workload"
)

func badInput() Scenario {
	checkers := []check.Checker{workload.AnsweredWithoutFaults, check.Model, check.Witness("refusal"), check.Coverage(check.Need{OK: 40})}
	return Scenario{
		Name: "bad-input",
		Asks: "A client sends all kinds of invalid input: is the answer always a clear error, with nothing lost?",
		Cells: append([]Cell{
			{Column: "01", World: Real, Expect: Pass, Run: sendBadInput(), Checkers: workload.With(checkers, check.Witness("page"))},
			{Column: "02", World: Real, Expect: Pass, Run: sendBadInput(badFiles), Flags: []string{"-size", fmt.Sprint(4 << 20)}, Checkers: checkers},
			{Column: "03", World: Real, Expect: Pass, Run: sendBadInput(badRequests, serverFlags), Checkers: workload.With(checkers, check.Witness("bounds"), check.Witness("flags"))},
			{
				Column: "04", World: Real, Expect: Pass, Run: sendBadInput(badRequests, badJournals, serverFlags, journalFlags),
				Flags: []string{"-segment", "65536"}, Checkers: workload.With(checkers, check.Witness("bounds"), check.Witness("flags"), check.Witness("acknowledged")),
			},
		}, withSlowElections(forColumns(clustered, Cell{
			World: Real, Expect: Pass, Run: sendBadInput(badRequests, badNodes), Flags: []string{"-segment", "65536"}, Lazy: true,
			Checkers: workload.With(checkers, append(convergenceCheckers, check.Witness("bounds"))...),
		}))...),
	}
}

// sendBadInput writes good data, sends bad lines and bad flags, and reads the data back. The functions
// in more send nonsense that is particular to one step.
func sendBadInput(more ...func(*rig.Run)) func(*rig.Run) {
	return func(r *rig.Run) {
		odd := []string{"a/b", "a//b", "..", ".", "%2F", "a?b#c", "ä ö", "line\nbreak", `quo"te`, strings.Repeat("k", 1024)}
		r.Load("warm-up", 1, func(w *rig.Worker) {
			for _, k := range odd {
				w.Put(k, w.Value(), nil)
			}
			w.Put("empty", "", nil)
			w.Put("big", strings.Repeat("x", 1<<20), nil)
			r.Rec.Phase("faults")
			badLines(r, w)
			refusesToStart(r, 2, "-frobnicate", "-frobnicate")
			refusesToStart(r, 2, "stray", "stray")
			for _, f := range more {
				f(r)
			}
			r.Rec.Phase(check.Quiet)
			for _, k := range append(odd, "empty", "big", "never-written") {
				w.Get(k)
			}
			for i := range 20 {
				w.Put(odd[i%len(odd)], w.Value(), nil)
			}
			w.Scan("", "", 0)
			if feature.Map.NewIn(column(r)) {
				checkPaging(r, w)
			}
			client := w.Current() // nil if the scan got no answer, which the history shows
			if feature.Cluster.In(column(r)) && client != nil {
				stopsWhenAsked(r, "refusal", client.Process)
				w.Close()
			}
		})
		adapterOf(r).ScanReplicas()
		if c, ok := r.OnlyCluster(); ok {
			for _, n := range c.Nodes {
				stopsWhenAsked(r, "refusal", n.Process)
			}
		}
	}
}

// checkPaging asks for more than a page may hold, first in bytes and then in keys. The maps of later
// steps have tests that compare them with step 01's.
func checkPaging(r *rig.Run, w *rig.Worker) {
	for i := range 5 {
		w.Put(fmt.Sprintf("large%d", i), strings.Repeat("x", 1<<20), nil)
	}
	one := w.Scan("large", "", 0)
	rest := w.Scan("large", "large3", 0)
	r.Expect("page", len(one.Items) == 4 && one.More && len(rest.Items) == 1 && !rest.More,
		"of five values of 1 MiB, the first page shows %d, and the page after the fourth value shows %d; a page must end after 4 MiB", len(one.Items), len(rest.Items))
	for i := range 1001 {
		w.Put(fmt.Sprintf("many%04d", i), "", nil)
	}
	most := w.Scan("many", "", 5000)
	rest = w.Scan("many", "many0999", 0)
	r.Expect("page", len(most.Items) == 1000 && most.More && len(rest.Items) == 1 && !rest.More,
		"of 1001 keys, the first page shows %d and the second %d; a page ends after 1000 keys", len(most.Items), len(rest.Items))
}

// badLines sends the shell lines that it must refuse. For each, it expects one line that says why.
func badLines(r *rig.Run, w *rig.Worker) {
	lines := map[string]string{ // each line, and a word that its answer must contain
		`frobnicate x`:     "help",
		`put`:              "usage",
		`put onlykey`:      "usage",
		`put k v w`:        "usage",
		`put k v if`:       "version",
		`put k v if seven`: "seven",
		`put k v if -1`:    "-1",
		`get "unclosed`:    "closing quote",
		`put "" v`:         "empty",
		`get ""`:           "empty",
		`put "\xff\xfe" v`: "UTF-8",
		`get "\xff"`:       "UTF-8",
		`put ` + strings.Repeat("k", 1025) + ` v`:      "1024",
		`put toolarge ` + strings.Repeat("v", 1<<20+1): "1048576",
		`scan k limit -1`:   "limit",
		`scan k limit many`: "many",
		`scan k after`:      "after",
		`delete k if`:       "version",
		"put k\u2060 v":     "invisible",
	}
	if feature.Map.NewIn(column(r)) { // later steps have the same shell
		lines[`put toolong `+strings.Repeat("v", 5<<20)] = "longer"
	}
	for line, word := range lines {
		expectRefusal(w, line, word)
	}
	if feature.Transactions.In(column(r)) {
		expectRefusal(w, `commit`, "begin")
		expectRefusal(w, `abort`, "begin")
		expectRefusal(w, `begin sometimes`, "level")
		expectRefusal(w, `put half 1`, "aborted") // it was meant to be part of that transaction
		expectRefusal(w, `commit`, "rolled back")
	}
}

// expectRefusal sends a line that the shell must refuse, with a message that mentions word.
func expectRefusal(w *rig.Worker, line, word string) {
	ctx, cancel := context.WithTimeout(w.R.Ctx, rig.OpTimeout)
	defer cancel()
	op, err := w.Client().Ask(ctx, line)
	w.R.Must(err)
	ok := op.Outcome == history.Fail && strings.Contains(op.Error, word)
	verdict := "must be refused"
	if ok {
		verdict = "is correctly refused"
	}
	w.R.ExpectResult("refusal", errors.New(op.Error), ok, "the line %s %s with a message that mentions %q: %s %s", describe.QuotedExcerpt(line), verdict, word, op.Outcome, describe.QuotedExcerpt(op.Error))
}

// refusesToStart starts the step's program and expects it to exit at once, with the given status
// and a message that contains word.
func refusesToStart(r *rig.Run, status int, word string, args ...string) {
	expectStartRefused(r, "refusal", status, word, args...)
}

// expectStartRefused is like refusesToStart, but records the result under any checker.
func expectStartRefused(r *rig.Run, checker string, status int, word string, args ...string) {
	p := adapterOf(r).run.Launch(real.Spec{Name: "bad start", Path: stepProgram(r), Args: args})
	exit, err := r.AwaitExit(p)
	if err != nil && status != 0 && strings.Contains(p.Stdout(), "listening on") { // no busy machine explains that
		err = errors.New("it has begun to serve")
	}
	said := p.Stderr()
	ok := err == nil && exit.Code == status && strings.Contains(said, word) && !strings.Contains(said, "goroutine ")
	first, _, _ := strings.Cut(said, "\n")
	r.ExpectResult(checker, errors.Join(err, errors.New(first)), ok, "started with %q, it %v; its message must mention %q: %s%s", args, exit, word, describe.QuotedExcerpt(first), describe.ErrorSuffix(err))
	p.Kill()
}

// badFiles starts step 02 on files that it must refuse.
func badFiles(r *rig.Run) {
	good, err := os.ReadFile(sharedFile(r))
	r.Must(err)
	scribbled := bytes.Clone(good)
	scribbled[4096+8+binary.LittleEndian.Uint32(good[4096:])-1] ^= 1 // the last byte of the first value: only a checksum can tell
	otherVersion := bytes.Clone(good)
	otherVersion[8] ^= 0xff
	for name, f := range map[string]struct {
		content []byte
		word    string
	}{
		"text":      {[]byte("dear diary\n"), "not"},
		"nothing":   {nil, "not"},
		"other":     {otherVersion, "version"},
		"cut-short": {good[:len(good)/2], "short"},
		"scribbled": {scribbled, "damaged"},
	} {
		path := filepath.Join(r.Dir, name)
		r.Must(os.WriteFile(path, f.content, 0o644))
		refusesToStart(r, 1, f.word, "-file", path)
		if after, err := os.ReadFile(path); err != nil || !bytes.Equal(after, f.content) {
			r.Expect("refusal", false, "the file %s was changed by a program that refused it", name)
		}
	}
	refusesToStart(r, 1, "no such", "-file", filepath.Join(r.Dir, "no", "such", "directory", "f"))
	refusesToStart(r, 1, "size", "-file", filepath.Join(r.Dir, "tiny"), "-size", "10")
	refusesToStart(r, 1, "directory", "-file", r.Dir)
}
