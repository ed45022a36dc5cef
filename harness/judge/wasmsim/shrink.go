package wasmsim

import (
	"context"
	"slices"
	"time"

	"zeyrho/harness/util/ddmin"
)

// shrinkBudget is how much simulated time shrinker.faults may spend. Real time would make its result differ from
// one machine to the next.
const shrinkBudget = 4 * time.Minute

// shrinker cuts a failed run down. After an error, it runs nothing more.
type shrinker struct {
	pool   *Pool
	failed Result // the smallest run so far
	err    error
}

// Shrink takes the last restart, draws and faults away from a run that has broken a guarantee, for as long
// as the same checker objects. It calls progress now and then, with the number of faults that are left.
func (p *Pool) Shrink(ctx context.Context, failed Result, progress func(left int)) (Result, error) {
	s := shrinker{pool: p, failed: failed}
	s.try(ctx, func(j *Job) { j.NoLastRestart = true })
	s.draws(ctx)
	s.faults(ctx, progress)
	s.draws(ctx) // a draw may only have moved a fault to its moment
	return s.failed, s.err
}

// try runs a changed job, and keeps it if it fails in the same way.
func (s *shrinker) try(ctx context.Context, change func(*Job)) {
	if s.err != nil {
		return
	}
	job := s.failed.Job
	change(&job)
	var r Result
	if r, s.err = s.pool.Run(ctx, job); s.err == nil && r.FailsLike(s.failed) {
		s.failed = r
	}
}

func (s *shrinker) draws(ctx context.Context) {
	for _, draw := range s.failed.Draws {
		s.try(ctx, func(j *Job) { j.OmittedDraws = append(slices.Clone(j.OmittedDraws), draw) })
	}
}

func (s *shrinker) faults(ctx context.Context, progress func(left int)) {
	var spent time.Duration
	length := func() int { return len(s.failed.Faults) }
	ddmin.ReduceInBatches(max(1, length()/2), length, func(chunks []ddmin.Chunk) int {
		if spent >= shrinkBudget || s.err != nil {
			return -1
		}
		faults, job := slices.Clone(s.failed.Faults), s.failed.Job
		slices.Reverse(faults) // a late fault is the least likely to matter
		without := func(i int) Job {
			fewer := job
			fewer.OmittedFaults = slices.Concat(job.OmittedFaults, faults[chunks[i].From:chunks[i].To])
			return fewer
		}

		next, removed := 0, -1
		s.err = s.pool.RunEach(ctx, len(chunks), without, func(r Result) bool {
			spent += r.Simulated
			if r.FailsLike(s.failed) {
				s.failed, removed = r, next
			}
			next++
			progress(length())
			return removed < 0 && spent < shrinkBudget
		})
		return removed
	})
}
