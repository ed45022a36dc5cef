package rig

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
)

func TestOnlyAnAssertionsParameterSaysThatTheStoreWasLate(t *testing.T) {
	reply := func(a curl.Reply) func(*Run) {
		return func(r *Run) { r.ExpectReply("refusal", a, time.Now(), false, "") }
	}
	status := func(code int) func(*Run) {
		return reply(curl.Reply{Response: &http.Response{StatusCode: code}, Waited: time.Second})
	}
	result := func(err error) func(*Run) {
		return func(r *Run) { r.ExpectResult("refusal", err, false, "") }
	}
	now := time.Now()
	overdue := Overdue{context.DeadlineExceeded, now.Add(-7 * time.Second), now}
	silence := curl.Reply{Err: fmt.Errorf("no answer came in time: %w", context.DeadlineExceeded), Waited: 2 * time.Second}

	for name, c := range map[string]struct {
		expect func(*Run)
		waited float64 // 0 if the answer is wrong, and not late
	}{
		"a timeout":          {result(context.DeadlineExceeded), 2},
		"a socket's timeout": {result(&net.OpError{Op: "read", Err: os.ErrDeadlineExceeded}), 2},
		"a timeout as text":  {result(errors.New(silence.String())), 2},
		"another error":      {result(os.ErrNotExist), 0},
		"no error":           {result(nil), 0},
		"a wait in vain":     {func(r *Run) { r.ExpectAwaited("refusal", overdue, "") }, 7},
		"no reply":           {reply(silence), 2},
		"503":                {status(http.StatusServiceUnavailable), 1},
		"500":                {status(http.StatusInternalServerError), 1},
		"200":                {status(http.StatusOK), 0},
		"501":                {status(http.StatusNotImplemented), 0},
		"only in the text":   {func(r *Run) { r.Expect("refusal", false, "%v, %v", silence, overdue) }, 0},
	} {
		r := &Run{Ctx: t.Context(), Rec: history.NewRecorder(history.Header{})}
		c.expect(r)
		e := r.Rec.History().Events[0]
		assert.Equal(t, c.waited > 0, e.Late, name)
		assert.Equal(t, c.waited, e.Value, name)
	}
}

func TestALoadEndsWithItsRunAlthoughAWorkerWaitsForAFault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		r := &Run{Ctx: ctx, Rec: history.NewRecorder(history.Header{})}
		waitForFault := func(*Worker) {
			for r.FaultsPending() {
				<-time.After(time.Millisecond)
			}
		}
		began := time.Now()
		r.TryLoad("faults", 1, waitForFault, Fault{At: 1, Do: func() { t.Error("its moment never came") }})
		assert.Less(t, time.Since(began), 2*time.Second)
	})
}

// The test holds the watcher up by taking the lock that it needs for its look.
func TestTimeThatIsLostWhileLookingAtTheProgramsIsRecorded(t *testing.T) {
	r := &Run{Ctx: t.Context(), Rec: history.NewRecorder(history.Header{})}
	r.mu.Lock()
	stop := r.watchStarvation()
	r.Sleep(time.Second)
	r.mu.Unlock()
	stop()
	h := r.Rec.History()
	harness, programs := heldUp(&h, always)
	assert.Greater(t, harness+programs, time.Second/2)
}

// Each goroutine's turn is short, so timers fire on time. But a message would queue behind all of them.
func TestALongRunQueueInTheHarnessIsRecorded(t *testing.T) {
	r := &Run{Ctx: t.Context(), Rec: history.NewRecorder(history.Header{})}
	stop := r.watchStarvation()
	var busy sync.WaitGroup
	for range 500 * runtime.GOMAXPROCS(0) {
		busy.Go(func() {
			for range 3 {
				for began := time.Now(); time.Since(began) < time.Millisecond; {
				}
				runtime.Gosched()
			}
		})
	}
	busy.Wait()
	stop()
	h := r.Rec.History()
	_, programs := heldUp(&h, always)
	assert.Greater(t, programs, time.Second/2)
}

func TestAStoreThatSpinsOrHangsIsNotStarved(t *testing.T) {
	if overloaded() {
		t.Skip("needs Linux, or a Mac that is not overloaded")
	}
	const d = time.Second
	assert.True(t, starved(real.Turns{Ran: d / 10, Waited: d * 9 / 10}, d))
	assert.False(t, starved(real.Turns{Ran: d * time.Duration(runtime.NumCPU()), Waited: 8 * d}, d), "it keeps itself waiting")
	assert.False(t, starved(real.Turns{}, d), "it does not want to run")
}

func TestAStoreIsBlamedForAHoldUpOnlyIfItTookMostOfTheMachine(t *testing.T) {
	late := &history.History{Events: []history.Event{{Kind: history.HeldUp, At: int64(5 * time.Second), Value: 2}}}
	assert.True(t, isHeldUpByStore(late, 0.9))
	assert.False(t, isHeldUpByStore(late, 0.5), "other work took the other half")
	assert.False(t, isHeldUpByStore(&history.History{}, 0.9), "nobody had to wait")
}

func TestTheLoadOfAnUntrackedProgramCountsAsTheStores(t *testing.T) {
	r := &Run{Ctx: t.Context(), Rec: history.NewRecorder(history.Header{}), world: real.NewWorld(t.Context())}
	defer r.world.Close()
	_, err := (&Control{r}).LaunchUntracked(real.Spec{Path: "sh", Args: []string{"-c", "i=0; while [ $i -lt 20000 ]; do i=$((i+1)); done"}})
	require.NoError(t, err)
	r.Rec.Event(history.Event{Kind: history.HeldUp, Value: 1})

	r.recordOwnLoad(time.Hour)
	require.Len(t, r.Rec.History().Events, 1)
	r.recordOwnLoad(time.Microsecond)
	assert.Equal(t, cause.OwnLoad, r.Rec.History().Events[1].Code)
}

func TestTheUnitOfUlimitIsMeasured(t *testing.T) {
	for shell, want := range map[string]int{"dash": 512, "bash": 1024} {
		t.Run(shell, func(t *testing.T) {
			if _, err := exec.LookPath(shell); err != nil {
				t.Skip(err)
			}
			assert.Equal(t, want, measureBlock(shell))
		})
	}
}
