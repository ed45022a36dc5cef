package wasmsim

import (
	"context"
	"sync"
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

	// The workers run ahead of more, so that a long job leaves none idle. A single worker would gain nothing.
	ahead := 4*len(p.workers) - 3
	tasks := make(chan task, ahead)
	var running sync.WaitGroup
	for _, k := range p.workers {
		running.Go(func() {
			for t := range tasks {
				r, err := k.run(ctx, t.job)
				t.done <- outcome{r, err}
			}
		})
	}

	// A job that is running when the search ends is left to finish: that is quicker than a new worker.
	defer func() {
		close(tasks)
		for range tasks { // no worker has begun these
		}
		running.Wait()
	}()

	var pending []task // those from number i on that have been handed out
	for i := range n {
		for len(pending) < min(ahead, n-i) {
			t := task{job(i + len(pending)), make(chan outcome, 1)}
			pending = append(pending, t)
			tasks <- t
		}
		if o := <-pending[0].done; o.err != nil || !more(o.Result) {
			return o.err
		}
		pending = pending[1:]
	}
	return ctx.Err()
}
