package rig

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestATestForAnotherAdapterEndsItsRunAndNotTheProgram(t *testing.T) {
	type ours struct{ Adapter }
	type theirs struct{ Adapter }
	r := &Run{adapter: theirs{}}

	var run sync.WaitGroup
	run.Go(func() { AdapterOf[ours](r) })
	run.Wait()
	require.ErrorIs(t, r.harnessErr, errOtherStore)
}
