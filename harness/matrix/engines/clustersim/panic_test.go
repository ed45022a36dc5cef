package clustersim

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/check"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
)

// faulty is a module with a bug that makes it panic.
type faulty int

func (f *faulty) Handle(any) {}

func (f *faulty) Tick() {
	if *f++; *f == 100 {
		(*node.Replica)(nil).Full(0)
	}
}

func panicking(t *testing.T) *world { return with(t, new(faulty)) }

// with returns a world whose nodes share an extra module.
func with(t *testing.T, m node.Module) *world {
	t.Helper()
	s, err := Find("baseline")
	require.NoError(t, err)
	p, err := s.Draw("05", 1)
	require.NoError(t, err)
	w := newWorld(&p, false)
	open := w.open
	w.open = func(id node.ID, p *Plan, fresh bool, env node.Env, d disk.Disk) (*process, error) {
		n, err := open(id, p, fresh, env, d)
		n.Modules = append(n.Modules, m)
		return n, err
	}
	return w
}

func TestANodeThatPanicsHasBrokenAPromise(t *testing.T) {
	w := panicking(t)
	w.run()
	r := &Report{Coverage: w.coverage}
	w.finish(r)
	require.Equal(t, check.Violation, r.Verdict)
	require.Equal(t, "panic", r.Checker)
	require.Regexp(t, `^n\d panics in node\.\(\*Replica\)\.Full, replica\.go:\d+: .*nil pointer`, r.Reason)
	require.Regexp(t, `    node\.\(\*Replica\)\.Full, replica\.go:\d+`, r.Narrative)
}

func TestAPanicOfTheWorldIsNotForgiven(t *testing.T) {
	w := panicking(t)
	w.after(0, func() { panic("the world is at fault") })
	require.PanicsWithValue(t, "the world is at fault", w.run)
}

// endless is a module whose turn ends when the channel is closed.
type endless chan struct{}

func (endless) Handle(any) {}
func (e endless) Tick()    { <-e }

func TestATurnThatNeverEndsIsABrokenPromise(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := make(endless)
		defer close(e)
		r := new(Report)
		w := with(t, e)
		r.spun(w.watch(w.run))
		require.Equal(t, check.Violation, r.Verdict)
		require.Regexp(t, `is stuck in an infinite loop in node\.\(\*Node\)\.Handle, node\.go:\d+`, r.Reason)
	})
}
