package node_test

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
)

// Scripts and simulated nodes have an Env of their own, and take their own turns. These tests are
// about what Loop does in their place.

func TestAnOperatorHearsOnlyOfWhatIsSynced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := run(t)
		r.held.Store(true)
		answer := make(chan error, 1)
		go func() {
			answer <- host.Do(t.Context(), r.Loop, &r.node.Node, func() error {
				r.node.Replication.ObserveTerm(r.node.Term.Next(1)) // as POST /fence does
				return nil
			})
		}()
		synctest.Wait()
		early := len(answer) > 0

		fault := errors.New("the disk is broken")
		r.release(fault)
		require.ErrorIs(t, <-r.ended, fault)
		require.False(t, early, "the operator was answered before the new term was on the disk")
		require.ErrorIs(t, <-answer, fault)
	})
}

func TestANodeTakesTurnsDuringItsWorkAndThenHearsOfItsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := run(t)
		defer r.close()
		finish, told := make(chan struct{}, 1), make(chan struct{}, 1)
		require.NoError(t, host.Do(t.Context(), r.Loop, &r.node.Node, func() error {
			r.Start(func() { <-finish }, func() { told <- struct{}{} })
			return nil
		}))
		answered, early := len(r.put(t.Context(), "meanwhile", "")), len(told)

		finish <- struct{}{}
		synctest.Wait()
		require.Equal(t, 1, answered)
		require.Zero(t, early)
		require.Len(t, told, 1)
	})
}

func TestWhatOneTurnCannotApplyDoesNotWaitForATick(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := run(t)
		defer r.close()
		require.NoError(t, host.Do(t.Context(), r.Loop, &r.node.Node, func() error {
			for _, write := range script.Fill(12, 200_000) {
				r.node.Replication.Handle(write)
			}
			return nil
		}))
		synctest.Wait()
		require.Equal(t, uint64(13), r.node.LastApplied)
	})
}

// The numbers tell disks and clusters apart, and keep two candidates from asking at the same moment.
func TestEachProcessDrawsOtherNumbers(t *testing.T) {
	a, b := node.NewLoop(), node.NewLoop()
	drawn := map[uint64]bool{a.Rand(): true, a.Rand(): true, b.Rand(): true}
	require.Len(t, drawn, 3)
}
