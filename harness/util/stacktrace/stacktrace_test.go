package stacktrace_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/stacktrace"
	"zeyrho/steps/05-replication/node"
)

const stack = `panic: runtime error: index out of range [3] with length 3

goroutine 7 [running]:
slices.Insert[...]({0xc000, 0x3}, 0x4)
	/go/src/slices/slices.go:136 +0x1d
zeyrho/steps/05-replication/replication.(*Replication).Tick.func1({0x1, 0x2}, {...})
	/home/my clone/steps/05-replication/replication/replication.go:231 +0x2f
zeyrho/steps/05-replication/node.(*Node).Handle(0xc000)
	/home/my clone/steps/05-replication/node/node.go:75 +0x99
`

func TestTheFalseLineOfAnEmptyLoopIsLeftOut(t *testing.T) {
	require.Equal(t, "kv.Update, update.go", stacktrace.Of("zeyrho/steps/01-map/kv.Update(...)\n\t/x/update.go:1 +0x1\n"))
}

func TestTheInnermostFunctionOfAStepIsNamed(t *testing.T) {
	const want = "replication.(*Replication).Tick, replication.go:231"
	require.Equal(t, want, stacktrace.Of(stack))
	require.Equal(t, want, stacktrace.Of("level=ERROR msg="+strconv.Quote(stack)), "as a server logs it")
	require.Empty(t, stacktrace.In("goroutine 1 [running]:\nmain.main()\n\t/x/main.go:3 +0x1\n"))
}

func TestARecoveredPanicStillHasItsPlace(t *testing.T) {
	defer func() {
		require.NotNil(t, recover())
		require.Regexp(t, `^ in node\.\(\*Replica\)\.Full, replica\.go:\d+$`, stacktrace.Here())
		require.Regexp(t, `^steps/05-replication/node/replica\.go:\d+$`, stacktrace.Source())
	}()
	(*node.Replica)(nil).Full(0)
}

func TestAPanicIsAStepsOnlyIfItsOwnCodePanics(t *testing.T) {
	placesOf := func(f func()) (places []string) {
		defer func() {
			require.NotNil(t, recover())
			places = stacktrace.PanicOfStep()
		}()
		f()
		return nil
	}
	require.Regexp(t, `^\[node\.\(\*Replica\)\.Full, replica\.go:\d+\]$`, placesOf(func() { (*node.Replica)(nil).Full(0) }))

	n := node.Node{Replica: &node.Replica{Env: brokenClock{}}}
	require.Nil(t, placesOf(func() { n.Handle(nil) }))
}

type brokenClock struct{ node.Env }

func (brokenClock) Now() time.Duration { panic("the harness is at fault") }

func TestARaceNamesBothFunctions(t *testing.T) {
	const report = `WARNING: DATA RACE
Read at 0x00c0000a0000 by goroutine 9:
  runtime.mapaccess1_faststr()
      /go/src/runtime/map.go:103 +0x0
  zeyrho/steps/01-map/kv.(*Map).Get()
      /z/steps/01-map/kv/map.go:30 +0x5c
  zeyrho/steps/02-concurrency/locked.(*Map).Get()
      /z/steps/02-concurrency/locked/map.go:52 +0x9d

Previous write at 0x00c0000a0000 by goroutine 8:
  zeyrho/steps/01-map/kv.(*Map).Apply()
      /z/steps/01-map/kv/map.go:50 +0x1c
  zeyrho/steps/02-concurrency/locked_test.TestIt.func1()
      /z/steps/02-concurrency/locked/locked_test.go:7 +0x9d
`
	require.Equal(t, "A data race. One goroutine writes in kv.(*Map).Apply, map.go:50.\n"+
		"Another reads in kv.(*Map).Get, map.go:30, called by locked.(*Map).Get, map.go:52.", stacktrace.Race(report))
}

func TestASpinWithoutAStackIsNotBlamedOnAGoroutineThatWaits(t *testing.T) {
	const dump = `goroutine 7 [chan receive]:
zeyrho/steps/p.Innocent()
	/z/steps/p/p.go:3 +0x1

goroutine 8 [running]:
	goroutine running on other thread; stack unavailable
`
	require.Equal(t, "spins, but Go could not see where this time", stacktrace.Spinning(dump))
}

func TestASpinThatWasInlinedIntoATestIsNotCalledAWait(t *testing.T) {
	const dump = `goroutine 8 [running]:
zeyrho/steps/p.TestIt(0x1)
	/z/steps/p/p_test.go:7 +0x45
`
	require.Equal(t, "spins in p.TestIt, p_test.go:7, or in a function that it calls", stacktrace.Spinning(dump))
}
