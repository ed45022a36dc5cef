package cli

import (
	"context"
	"time"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/matrix/report"
	"zeyrho/harness/util/progress"
)

// run builds what is needed, runs the selected cells and writes the JSON.
func (s *selection) run(ctx context.Context) (*report.Matrix, time.Duration, error) {
	jobs, err := s.jobs()
	if err != nil {
		return nil, 0, err
	}
	columns := batch.Columns(jobs)
	bar := progress.New(len(columns))
	defer bar.Clear()
	bar.Show(0, "building the programs")
	runner, err := openRunner(ctx, s.bug, matrix.Options{Size: s.Size(s.size), Brief: s.keep == "", Columns: columns, World: s.world})
	if err != nil {
		return nil, 0, err
	}
	defer runner.Close()
	if s.keepGoing {
		runner = runner.KeepGoing()
	}

	start := time.Now()
	b := batch.Batch{Runner: runner, Progress: bar, Keep: s.keep, Suffix: s.again}
	runs, err := b.Run(ctx, jobs)
	m := &report.Matrix{}
	for _, r := range runs {
		m.Add(r.Cell)
	}
	if err == nil {
		err = writeJSON(s.json, m)
	}
	return m, time.Since(start), err
}
