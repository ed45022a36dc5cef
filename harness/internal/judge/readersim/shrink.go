package readersim

import (
	"context"
	"slices"
	"time"
)

// shrinkBudget is how much simulated time shrinkFaults may spend. Real time would make its result differ from one
// machine to the next.
const shrinkBudget = 4 * time.Minute

// Shrink takes the last restart, draws and faults away from a run that has broken a guarantee, for as long
// as the same checker objects. It calls progress now and then, with the number of faults that are left.
func (p *Pool) Shrink(ctx context.Context, failed Result, progress func(left int)) (Result, error) {
	withoutRestart := failed.Job
	withoutRestart.NoLastRestart = true
	failed, err := p.preferIfFailing(ctx, withoutRestart, failed)
	if err != nil {
		return failed, err
	}
	if failed, err = p.shrinkDraws(ctx, failed); err != nil {
		return failed, err
	}
	if failed, err = p.shrinkFaults(ctx, failed, progress); err != nil {
		return failed, err
	}
	return p.shrinkDraws(ctx, failed) // a draw may only have moved a fault to its moment
}

// preferIfFailing returns the result of job if that fails like failed, and otherwise failed.
func (p *Pool) preferIfFailing(ctx context.Context, job Job, failed Result) (Result, error) {
	r, err := p.Run(ctx, job)
	if err != nil || !r.FailsLike(failed) {
		return failed, err
	}
	return r, nil
}

func (p *Pool) shrinkDraws(ctx context.Context, failed Result) (_ Result, err error) {
	for _, draw := range failed.Draws {
		job := failed.Job
		job.OmittedDraws = append(slices.Clone(job.OmittedDraws), draw)
		if failed, err = p.preferIfFailing(ctx, job, failed); err != nil {
			break
		}
	}
	return failed, err
}

func (p *Pool) shrinkFaults(ctx context.Context, failed Result, progress func(left int)) (Result, error) {
	var spent time.Duration

	for size := max(1, len(failed.Faults)/2); size > 0; size /= 2 {
		for kept := 0; kept < len(failed.Faults) && spent < shrinkBudget; { // the last faults, which are needed
			base := failed.Job
			chunks := chunksFromEnd(failed.Faults[:len(failed.Faults)-kept], size)
			without := func(i int) Job {
				job := base
				job.OmittedFaults = slices.Concat(base.OmittedFaults, chunks[i])
				return job
			}

			next := 0
			err := p.RunEach(ctx, len(chunks), without, func(r Result) bool {
				spent += r.Simulated
				stillFails := r.FailsLike(failed)
				if stillFails {
					failed = r
				} else {
					kept += len(chunks[next])
				}
				next++
				progress(len(failed.Faults))
				return !stillFails && spent < shrinkBudget
			})
			if err != nil {
				return failed, err
			}
		}
	}
	return failed, nil
}

// chunksFromEnd cuts numbers into chunks, the last first. A late fault is the least likely to matter.
func chunksFromEnd(faultNumbers []int, size int) (chunks [][]int) {
	for end := len(faultNumbers); end > 0; end -= size {
		chunks = append(chunks, faultNumbers[max(0, end-size):end])
	}
	return chunks
}
