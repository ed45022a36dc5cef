package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"zeyrho/harness/history"
	"zeyrho/harness/report"
	"zeyrho/harness/scenario"
)

func runMatrix(ctx context.Context, args []string) (int, error) {
	fs := flags("matrix", "Runs every scenario that applies against every step and prints the grid.\nSome cells must fail: the harness has to see the violation, and the step that\nfixes it is named.")
	var sel selection
	sel.register(fs)
	svg := fs.String("svg", "", "also draw the grid to this `file`")
	if err := parse(fs, args); err != nil {
		return exitUsage, err
	}
	sel.size = scenario.Quick
	m, took, err := sel.run(ctx)
	if err != nil {
		return exitUsage, err
	}
	if *svg != "" {
		if err := writeTo(*svg, func(w io.Writer) error { m.WriteSVG(w); return nil }); err != nil {
			return exitUsage, err
		}
	}
	if sel.json == "-" {
		return status(m), nil
	}
	m.WriteGrid(os.Stdout)
	fmt.Println()
	m.WriteLegend(os.Stdout)
	m.WriteReasons(os.Stdout)
	fmt.Printf("\n%s\n", verdictLine(m, sel.seeds, took))
	return status(m), nil
}

// run builds what is needed, runs the selected cells and writes the JSON.
func (s *selection) run(ctx context.Context) (*report.Matrix, time.Duration, error) {
	jobs, err := s.jobs()
	if err != nil {
		return nil, 0, err
	}
	runs, columns := 0, []string{}
	for _, j := range jobs {
		if asks(j.cell) {
			runs++
			columns = append(columns, j.cell.Column)
		}
	}
	p := newProgress(runs)
	defer p.clear()
	p.show(0, "building the programs, once")
	size := s.size
	if s.full {
		size = scenario.Full
	}
	lab, leave, err := openLab(ctx, s.bug, scenario.Options{Size: size, Brief: s.keep == "", Columns: columns, World: s.world})
	if err != nil {
		return nil, 0, err
	}
	defer leave()
	start := time.Now()
	m := &report.Matrix{}
	cells, err := s.sideBySide(ctx, lab, jobs, p)
	for i, c := range cells {
		if err == nil && c.Look() == report.Inconclusive {
			p.show(runs, fmt.Sprintf("%s × %s once more, alone", c.Scenario, c.Column))
			again := *s
			again.again += "-again" // so that the first history is not overwritten
			cells[i], err = again.runJob(ctx, lab, jobs[i])
			cells[i].Undecided = fmt.Sprintf("%s: %s (%s)", c.Checker, c.Reason, c.History)
		}
		m.Add(cells[i])
	}
	p.clear()
	if err == nil {
		err = writeJSON(s.json, m)
	}
	return m, time.Since(start), err
}

// sideBySide runs the jobs, several at a time: many of them mostly wait.
func (s *selection) sideBySide(ctx context.Context, lab *scenario.Lab, jobs []job, p *progress) ([]report.Cell, error) {
	cells := make([]report.Cell, len(jobs))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(2 * runtime.NumCPU())
	var done atomic.Int64
	for i, j := range jobs {
		group.Go(func() (err error) {
			if asks(j.cell) {
				p.show(int(done.Load()), fmt.Sprintf("%s × %s", j.scenario.Name, j.cell.Column))
				defer done.Add(1)
			}
			cells[i], err = s.runJob(ctx, lab, j)
			return err
		})
	}
	return cells, group.Wait()
}

// runJob runs one cell with one seed and keeps its history if it is wanted.
func (s *selection) runJob(ctx context.Context, lab *scenario.Lab, j job) (report.Cell, error) {
	start := time.Now()
	out := lab.Execute(ctx, j.scenario, j.cell, j.seed)
	if ctx.Err() != nil {
		return report.Cell{}, ctx.Err()
	}
	c := report.NewCell(j.scenario, j.cell, j.seed, out.Findings)
	c.Seconds = time.Since(start).Round(time.Millisecond).Seconds()
	c.CPU = out.CPU.Round(time.Millisecond).Seconds()
	dir := s.keep
	if dir == "" && !c.OK {
		dir = filepath.Join(".build", "runs")
	}
	if dir == "" || c.Expected == string(scenario.NA) {
		return c, nil
	}
	c.History = filepath.Join(dir, fmt.Sprintf("%s-%s-%s-%d%s.jsonl", j.scenario.Name, j.cell.Column, j.cell.World, j.seed, s.again))
	return c, writeHistory(c.History, out.History)
}

func writeHistory(file string, h history.History) error {
	return writeTo(file, func(w io.Writer) error { return history.Write(w, h) })
}

// writeTo creates a file and its directory, but only once fill has produced the whole content.
func writeTo(name string, fill func(io.Writer) error) error {
	var text bytes.Buffer
	if err := fill(&text); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return os.WriteFile(name, text.Bytes(), 0o644)
}

// writeJSON writes v to the named file. "-" means standard output, and "" means nowhere.
func writeJSON(name string, v any) error {
	switch name {
	case "":
		return nil
	case "-":
		return report.WriteJSON(os.Stdout, v)
	}
	return writeTo(name, func(w io.Writer) error { return report.WriteJSON(w, v) })
}

// status turns a matrix into an exit status.
func status(m *report.Matrix) int {
	n := m.Counts()
	switch {
	case n[report.Unexpected]+n[report.LostTeeth] > 0:
		return exitViolation
	case n[report.Inconclusive] > 0:
		return exitInconclusive
	}
	return exitOK
}

func verdictLine(m *report.Matrix, seeds int, took time.Duration) string {
	n := m.Counts()
	ran := len(m.Cells) - n[report.Blank]
	text := fmt.Sprintf("%d runs (%d per cell) in %.0f s: ", ran, seeds, took.Seconds())
	if m.OK {
		return text + "every cell came out as expected."
	}
	return text + fmt.Sprintf("%d not as expected.", n[report.Unexpected]+n[report.LostTeeth]+n[report.Inconclusive])
}
