package readersim

import (
	"context"
	"slices"
	"sync"
	"time"
)

// Pool runs jobs side by side. It is for one goroutine; close it when done.
type Pool struct{ workers []*worker }

// NewPool returns a pool for a program.
func NewPool(program Compiled, workers int) *Pool {
	p := new(Pool)
	for range workers {
		p.workers = append(p.workers, &worker{folder: program.folder})
	}
	return p
}

// Close ends the worker processes.
func (p *Pool) Close() {
	for _, k := range p.workers {
		k.stop()
	}
}

// Run carries out one job.
func (p *Pool) Run(ctx context.Context, job Job) (Result, error) { return p.workers[0].run(ctx, job) }

// RunEach carries out the jobs numbered 0 to n-1, and calls more with their results, in order, until that
// returns false. So the outcome does not depend on how many workers there are.
func (p *Pool) RunEach(ctx context.Context, n int, job func(i int) Job, more func(Result) bool) error {
	type outcome struct {
		Result
		err error
	}
	type task struct {
		job  Job
		done chan outcome
	}

	// A job that is running when the search ends is left to finish: that is quicker than a new worker.
	var running sync.WaitGroup
	defer running.Wait()
	feeding, stop := context.WithCancel(ctx)
	defer stop()

	// The workers run ahead of more, so that a long job leaves none idle. A single worker would gain nothing.
	ahead := 4*len(p.workers) - 3
	tasks, pending, unfinished := make(chan task), make(chan task, ahead), make(chan task, ahead)
	running.Go(func() {
		defer close(tasks)
		defer close(pending)
		for i := range n {
			t := task{job(i), make(chan outcome, 1)}
			for _, to := range []chan task{unfinished, tasks, pending} {
				select {
				case to <- t:
				case <-feeding.Done():
					return
				}
			}
		}
	})
	for _, k := range p.workers {
		running.Go(func() {
			for t := range tasks {
				r, err := k.run(ctx, t.job)
				t.done <- outcome{r, err}
			}
		})
	}

	for t := range pending {
		if o := <-t.done; o.err != nil || !more(o.Result) {
			return o.err
		}
		<-unfinished
	}
	return ctx.Err()
}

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
