package rig

import (
	"context"

	"zeyrho/harness/history"
	"zeyrho/harness/real"
)

// Launch starts a program of the step.
func (r *Run) Launch(spec real.Spec) *real.Process {
	spec.Env = append(spec.Env, r.Runner.Env...)
	p, err := r.World.Start(spec)
	r.Must(err)
	r.TrackProcess(p)
	return p
}

// LaunchClient starts a program of the step as a client.
func (r *Run) LaunchClient(spec real.Spec) *real.Client {
	spec.Env = append(spec.Env, r.Runner.Env...)
	c, err := r.World.StartClient(spec)
	r.Must(err)
	r.TrackProcess(c.Process)
	return c
}

// AwaitExit waits for p to exit, but no longer than opTimeout.
func (r *Run) AwaitExit(p *real.Process) (real.Exit, error) {
	ctx, cancel := context.WithTimeout(r.Ctx, OpTimeout)
	defer cancel()
	return p.Wait(ctx)
}

func (r *Run) TrackProcess(p *real.Process) {
	r.Mu.Lock()
	defer r.Mu.Unlock()
	r.Procs = append(r.Procs, p)
}

// recordCrashes checks every program that was started and records the first that exited when it should
// not have.
func (r *Run) recordCrashes() {
	for _, p := range r.Procs {
		if text := r.Adapter.UnexpectedExit(r, p); text != "" {
			r.Rec.Event(history.Event{Kind: history.Crash, Node: p.Name, Text: text})
			return
		}
	}
}

// StopsWhenAsked sends SIGTERM to a program, and records under checker whether it ends. Only a
// program that ends by itself reports what make coverage counts.
func (r *Run) StopsWhenAsked(checker string, p *real.Process) {
	if p.Ended() {
		return
	}
	r.Must(p.Terminate())
	exit, err := r.AwaitExit(p)
	r.ExpectInTime(checker, err == nil, "after all this, %s was asked to stop and %v%s", p.Name, exit, ErrSuffix(err))
}
