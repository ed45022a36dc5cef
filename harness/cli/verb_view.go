package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"zeyrho/harness/judge/runpage"
	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/limits"
	"zeyrho/harness/site"
)

func runView(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("view", `Turns a history (the JSON lines that run and try save) into one HTML page: the
clients' requests, the nodes' messages, the injected faults, and the checkers'
results. The page works offline:

  go run ./harness view .build/runs/yours-hello-1.jsonl -open`)
	out := fs.String("o", "", "write the page to this `file` (default: next to the history)")
	open := fs.Bool("open", false, "open the page in a browser")
	files, err := cmdline.ParseOperands(fs, args)
	switch {
	case err != nil:
		return cmdline.ExitUsage, err
	case len(files) > 1:
		return cmdline.ExitUsage, fmt.Errorf("unexpected argument %q; see -h", files[1])
	case len(files) == 0 || files[0] == "":
		return cmdline.ExitUsage, errors.New("which history? Name a file; run saves them in .build/runs")
	}
	file := files[0]
	if *out == "" {
		*out = strings.TrimSuffix(strings.TrimSuffix(file, ".gz"), ".jsonl") + ".html"
	}
	if err := cmdline.WriteAndAnnounce(*out, func(w io.Writer) error { return view(w, file, site.Link{}, site.Link{}) }); err != nil {
		return cmdline.ExitUsage, err
	}
	if *open {
		return cmdline.ExitOK, cmdline.Browse(ctx, *out)
	}
	return cmdline.ExitOK, nil
}

// view writes the page of the history in a file. Empty links are left out.
func view(w io.Writer, file string, back, next site.Link) error {
	h, _, cell, err := loadHistory(file)
	h = withMessages(h)
	var findings []check.Finding
	var o runpage.Options
	switch {
	case err != nil && h.Header == (history.Header{}):
		return err
	case err != nil: // a history of an unknown scenario can still be viewed
		findings = []check.Finding{{Checker: cause.HarnessChecker, Verdict: check.Inconclusive, Reason: "no checker was run: " + err.Error()}}
	default:
		findings = cell.Judge(&h)
		o = about(cell, findings)
	}
	o.Back, o.Next = runpage.Link(back), runpage.Link(next)
	if err := runpage.Write(w, &h, findings, o); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

// about returns the cell's question and, if the cell failed as planned, the reason why it had to.
func about(cell matrix.Cell, findings []check.Finding) runpage.Options {
	o := runpage.Options{Question: strings.TrimSpace(cell.Asks)}
	seen := func(f check.Finding) bool { return f.Verdict == check.Violation && f.Checker == cell.Checker }
	if cell.Expect == matrix.Fails && slices.ContainsFunc(findings, seen) {
		o.Expected = matrix.Planned(cell.Column, cell.Why, cell.FixedBy)
	}
	return o
}

// withMessages returns a simulated run with all its nodes' messages and states. These take a lot of
// space, so run does not keep them, but the run can be repeated to the letter. If the repeat
// differs, because the sources have changed, h is returned as it is.
func withMessages(h history.History) history.History {
	said := func(e history.Event) bool { return e.Kind == history.Message }
	if h.Header.World != matrix.Sim || slices.ContainsFunc(h.Events, said) {
		return h
	}
	again, err := repeat(h)
	same := func(a, b history.Op) bool { return a.Call == b.Call && a.Return == b.Return && a.Outcome == b.Outcome }
	if err != nil || !slices.EqualFunc(again.Ops, h.Ops, same) || firstBroken(again) != firstBroken(h) {
		return h
	}
	again.Header = h.Header
	return again
}

// repeat runs the seed of a simulated cluster again, and records everything. If the run had small
// limits, only the driver can do that.
func repeat(h history.History) (again history.History, err error) {
	s, err := clustersim.Find(h.Header.Scenario)
	if err != nil {
		return again, err
	}
	seed := cmp.Or(h.Header.Shown, h.Header.Seed)

	if slices.ContainsFunc(h.Events, limits.IsNote) {
		ctx := context.Background()
		runner, err := matrix.NewRunner(ctx, matrix.Options{Columns: []string{h.Header.Column}, World: matrix.Sim})
		if err != nil {
			return again, err
		}
		defer runner.Close()
		return runner.SimulateSeed(ctx, s.Name, h.Header.Column, seed)
	}

	p, err := s.Draw(h.Header.Column, seed)
	if err != nil {
		return again, err
	}
	r, err := clustersim.Run(p, true)
	if err != nil {
		return again, err
	}
	return *r.History, nil
}

// firstBroken returns the name of the first promise that h records as broken, or "".
func firstBroken(h history.History) string {
	i := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Broken })
	if i < 0 {
		return ""
	}
	return h.Events[i].Node
}
