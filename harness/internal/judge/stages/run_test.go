package stages

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/real"
)

func TestAnAssertionThatQuotesAMissingAnswerIsLate(t *testing.T) {
	status := func(code int) rig.Reply { return rig.Reply{Response: &http.Response{StatusCode: code}} }
	r := &rig.Run{Ctx: t.Context()}
	for _, c := range []struct {
		quoted any
		late   bool
	}{
		{context.DeadlineExceeded, true},
		{rig.ErrSuffix(&net.OpError{Op: "read", Err: os.ErrDeadlineExceeded}), true},
		{r.Within(-1, "a node leads", func() bool { return false }), true},
		{rig.Reply{Err: rig.RewordHTTPError(context.DeadlineExceeded)}, true},
		{status(http.StatusServiceUnavailable), false},
		{rig.Reply{Response: status(http.StatusServiceUnavailable).Response, Waited: time.Second}, true},
		{rig.Reply{Response: status(http.StatusServiceUnavailable).Response, Text: `{"code":"no-leader"}`}, true},
		{status(http.StatusOK), false},
		{status(http.StatusInternalServerError), false},
		{nil, false},
	} {
		r.Rec = history.NewRecorder(history.Header{})
		r.Expect("refusal", false, "it got %v", c.quoted)
		assert.Equal(t, c.late, r.Rec.History().Events[0].Late, "%v", c.quoted)
	}
}

func TestALoadEndsWithItsRunAlthoughAWorkerWaitsForAFault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		r := &rig.Run{Ctx: ctx, Rec: history.NewRecorder(history.Header{})}
		waitForFault := func(*rig.Worker) {
			for r.FaultsPending.Load() {
				<-time.After(time.Millisecond)
			}
		}
		began := time.Now()
		r.TryLoad("faults", 1, waitForFault, rig.Fault{At: 1, Do: func() { t.Error("its moment never came") }})
		assert.Less(t, time.Since(began), 2*time.Second)
	})
}

// The test holds the watcher up by taking the lock that it needs for its look.
func TestTimeThatIsLostWhileLookingAtTheProgramsIsRecorded(t *testing.T) {
	r := &rig.Run{Ctx: t.Context(), Rec: history.NewRecorder(history.Header{})}
	r.Mu.Lock()
	stop := r.WatchStarvation()
	r.Sleep(time.Second)
	r.Mu.Unlock()
	stop()
	h := r.Rec.History()
	harness, programs := rig.HeldUp(&h, rig.WholeRun(&h))
	assert.Greater(t, harness+programs, time.Second/2)
}

func TestAStoreThatSpinsOrHangsIsNotStarved(t *testing.T) {
	if rig.Overloaded() {
		t.Skip("this machine is overloaded")
	}
	const d = time.Second
	assert.True(t, rig.Starved(real.Turns{Ran: d / 10, Waited: d * 9 / 10}, d))
	assert.False(t, rig.Starved(real.Turns{Ran: d * time.Duration(runtime.NumCPU()), Waited: 8 * d}, d), "it keeps itself waiting")
	assert.False(t, rig.Starved(real.Turns{}, d), "it does not want to run")
}

// A listener whose queue is full neither accepts nor refuses, like a closed port in WSL2.
func TestAPortThatDoesNotRefuseIsGivenUp(t *testing.T) {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	require.NoError(t, err)
	defer syscall.Close(fd)
	require.NoError(t, syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	require.NoError(t, syscall.Listen(fd, 1))
	name, err := syscall.Getsockname(fd)
	require.NoError(t, err)
	addr := fmt.Sprint("127.0.0.1:", name.(*syscall.SockaddrInet4).Port)

	began := time.Now()
	for n := 0; sendProbe(addr); n++ {
		if n == 20 {
			t.Skip("this system's queue does not fill up")
		}
	}
	assert.Less(t, time.Since(began), 20*time.Second, "the system's own limit is more than a minute")
}

func TestTheUnitOfUlimitIsMeasured(t *testing.T) {
	for shell, want := range map[string]int{"dash": 512, "bash": 1024} {
		t.Run(shell, func(t *testing.T) {
			if _, err := exec.LookPath(shell); err != nil {
				t.Skip(err)
			}
			assert.Equal(t, want, rig.MeasureBlock(shell))
		})
	}
}
