package scenario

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
	"zeyrho/harness/real"
)

func TestAnAssertionThatQuotesAMissingAnswerIsLate(t *testing.T) {
	status := func(code int) reply { return reply{Response: &http.Response{StatusCode: code}} }
	r := &Run{ctx: t.Context()}
	for _, c := range []struct {
		quoted any
		late   bool
	}{
		{context.DeadlineExceeded, true},
		{errSuffix(&net.OpError{Op: "read", Err: os.ErrDeadlineExceeded}), true},
		{r.within(-1, "a node leads", func() bool { return false }), true},
		{reply{err: rewordHTTPError(context.DeadlineExceeded)}, true},
		{status(http.StatusServiceUnavailable), false},
		{reply{Response: status(http.StatusServiceUnavailable).Response, waited: time.Second}, true},
		{reply{Response: status(http.StatusServiceUnavailable).Response, body: `{"code":"no-leader"}`}, true},
		{status(http.StatusOK), false},
		{status(http.StatusInternalServerError), false},
		{nil, false},
	} {
		r.rec = history.NewRecorder(history.Header{})
		r.expect("refusal", false, "it got %v", c.quoted)
		assert.Equal(t, c.late, r.rec.History().Events[0].Late, "%v", c.quoted)
	}
}

func TestALoadEndsWithItsRunAlthoughAWorkerWaitsForAFault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		r := &Run{ctx: ctx, rec: history.NewRecorder(history.Header{})}
		waitForFault := func(*worker) {
			for r.faultsPending.Load() {
				<-time.After(time.Millisecond)
			}
		}
		began := time.Now()
		r.tryLoad("faults", 1, waitForFault, Fault{At: 1, Do: func() { t.Error("its moment never came") }})
		assert.Less(t, time.Since(began), 2*time.Second)
	})
}

// The test holds the watcher up by taking the lock that it needs for its look.
func TestTimeThatIsLostWhileLookingAtTheProgramsIsRecorded(t *testing.T) {
	r := &Run{ctx: t.Context(), rec: history.NewRecorder(history.Header{})}
	r.mu.Lock()
	stop := r.watchStarvation()
	r.sleep(time.Second)
	r.mu.Unlock()
	stop()
	h := r.rec.History()
	harness, programs := heldUp(&h, wholeRun(&h))
	assert.Greater(t, harness+programs, time.Second/2)
}

func TestAStoreThatSpinsOrHangsIsNotStarved(t *testing.T) {
	if overloaded() {
		t.Skip("this machine is overloaded")
	}
	const d = time.Second
	assert.True(t, starved(real.Turns{Ran: d / 10, Waited: d * 9 / 10}, d))
	assert.False(t, starved(real.Turns{Ran: d * time.Duration(runtime.NumCPU()), Waited: 8 * d}, d), "it keeps itself waiting")
	assert.False(t, starved(real.Turns{}, d), "it does not want to run")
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
			assert.Equal(t, want, measureBlock(shell))
		})
	}
}
