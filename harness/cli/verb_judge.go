package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/report"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// drawing names the key whose operations judge draws, and the page to draw them on.
type drawing struct{ page, key string }

func runJudge(_ context.Context, args []string) (int, error) {
	fs := cmdline.Flags("judge", "Reads histories (the JSON lines that run and try save) and runs the checkers on them:\n\n  go run ./harness judge .build/runs/kill-restart-01-real-1.jsonl\n\nNo store is started. The verdict depends on the history alone, and the exit status is\nthe same as run's. A history can be up to 256 MiB uncompressed.")
	var d drawing
	fs.StringVar(&d.page, "html", "", "also draw the operations on -key to this HTML `file`")
	fs.StringVar(&d.key, "key", "", "the key to draw")
	if err := cmdline.ParseFlags(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	switch {
	case fs.NArg() == 0:
		return cmdline.ExitUsage, fmt.Errorf("which history? Name one or more files; run and try save them in .build/runs")
	case d.page == "" && d.key != "":
		return cmdline.ExitUsage, fmt.Errorf("-key %q needs -html, which names the file to write", d.key)
	case d.page != "" && fs.NArg() > 1:
		return cmdline.ExitUsage, fmt.Errorf("-html draws one history, but you named %d", fs.NArg())
	}
	worst := cmdline.ExitOK
	for i, file := range fs.Args() {
		if i > 0 {
			fmt.Println()
		}
		one, err := judgeFile(file, d)
		if err != nil {
			return cmdline.ExitUsage, err
		}
		worst = max(worst, one)
	}
	return worst, nil
}

// judgeFile judges the history in a file and returns the exit status for it.
func judgeFile(file string, d drawing) (int, error) {
	h, sc, cell, err := loadHistory(file)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	if err := d.draw(h); err != nil {
		return cmdline.ExitUsage, err
	}
	findings := cell.Judge(&h)
	c := result.New(sc.Name, cell, h.Header.Seed, findings)
	fmt.Printf("%s: %s\n", testName(sc.Name, cell.Column), strings.TrimSpace(cell.Asks))
	report.WriteNarrative(os.Stdout, h)
	report.WriteFindings(os.Stdout, cell, findings)
	conclude(os.Stdout, c, "")
	return result.Status([]result.Cell{c}), nil
}

// draw writes the page, if one was asked for.
func (d drawing) draw(h history.History) error {
	if d.page == "" {
		return nil
	}
	if keys := keysOf(h); !slices.Contains(keys, d.key) {
		return fmt.Errorf("-key %q: name one of the %d keys that have operations here: %s", d.key, len(keys), enumerate(keys))
	}
	return cmdline.WriteAndAnnounce(d.page, func(w io.Writer) error { return check.WriteLinHTML(w, &h, d.key, 20*time.Second) })
}

// enumerate lists keys, which may be any text, but no more than anybody wants to read.
func enumerate(keys []string) string {
	const most = 30
	out := slicesx.Map(keys[:min(most, len(keys))], func(k string) string { return fmt.Sprintf("%.40q", k) })
	if len(keys) > most {
		out = append(out, fmt.Sprintf("and %d more", len(keys)-most))
	}
	return strings.Join(out, ", ")
}

// keysOf lists the keys that were read or written one at a time.
func keysOf(h history.History) []string {
	single := slicesx.Filter(h.Ops, func(op history.Op) bool { return op.Kind != history.Scan && op.Kind != history.Txn })
	keys := slicesx.Map(single, func(op history.Op) string { return op.Key })
	slices.Sort(keys)
	return slices.Compact(keys)
}

// loadHistory reads a history and finds the cell that it belongs to.
func loadHistory(file string) (h history.History, sc matrix.Scenario, cell matrix.Cell, err error) {
	if h, err = cmdline.ReadHistory(file); err != nil {
		return h, sc, cell, err
	}
	sc, cell, err = findCell(file, h.Header)
	return h, sc, cell, err
}

// findCell returns the scenario and the cell that the header of the history in file names.
func findCell(file string, h history.Header) (sc matrix.Scenario, cell matrix.Cell, err error) {
	if sc, err = findScenario(h.Scenario); err != nil {
		return sc, cell, fmt.Errorf("%s: %w", file, err)
	}
	cell, ok := sc.Cell(h.Column, h.World)
	if !ok {
		return sc, cell, fmt.Errorf("%s: scenario %s has no test for step %.40q", file, sc.Name, h.Column)
	}
	return sc, cell, nil
}
