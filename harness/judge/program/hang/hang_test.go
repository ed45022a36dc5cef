package hang

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/real"
)

type fakeProcess struct {
	halted      bool
	turns, step real.Turns
	dump        string
}

func (p *fakeProcess) Halted() bool                { return p.halted }
func (p *fakeProcess) Stacks(time.Duration) string { return p.dump }
func (p *fakeProcess) Turns() real.Turns {
	p.turns = real.Turns{Ran: p.turns.Ran + p.step.Ran + 1, Waited: p.turns.Waited + p.step.Waited}
	return p.turns
}

func goroutine(status string) string {
	return "goroutine 7 gp=0x1 m=nil [" + status + `]:
runtime.gopark(0x0?)
	/go/src/runtime/proc.go:460 +0xce
mine/raft.(*Node).commit(...)
	/mine/raft/node.go:20
main.serve.func1({0x1, 0x2})
	/mine/http.go:90 +0x1
created by main.serve in goroutine 1
	/mine/http.go:98 +0x1
`
}

const withoutGIL = `<Cannot show all threads while the GIL is disabled>
Stack (most recent call first):
  File "/mine/store.py", line 12 in <module>
`

func TestOnlyANodeWithoutAnExcuseHangs(t *testing.T) {
	ignore := func(ctx context.Context) curl.Reply {
		<-ctx.Done()
		return curl.Reply{Err: ctx.Err()}
	}
	refuse := func(context.Context) curl.Reply {
		return curl.Reply{Response: &http.Response{StatusCode: http.StatusServiceUnavailable}}
	}
	message, write := Probe{Send: ignore}, Probe{Send: ignore, NeedsOthers: true}
	locked := goroutine("sync.Mutex.Lock")
	labelled := strings.Replace(locked, "]:", "] {route: put}:", 1)
	for name, c := range map[string]struct {
		process   fakeProcess
		probe     Probe
		hasQuorum bool
		want      string
	}{
		"refuses":               {fakeProcess{dump: locked}, Probe{Send: refuse}, true, ""},
		"paused":                {fakeProcess{halted: true}, message, true, ""},
		"starved":               {fakeProcess{step: real.Turns{Waited: patience}}, message, true, ""},
		"cut off":               {fakeProcess{dump: locked}, write, false, ""},
		"awaits its followers":  {fakeProcess{dump: goroutine("select")}, write, true, ""},
		"deadlocked":            {fakeProcess{dump: locked}, write, true, cause.HungOnLock},
		"has labels":            {fakeProcess{dump: labelled}, write, true, cause.HungOnLock},
		"cut off, deadlocked":   {fakeProcess{dump: locked}, message, false, cause.HungOnLock},
		"loops":                 {fakeProcess{dump: goroutine("running"), step: real.Turns{Ran: patience}}, message, true, cause.HungBusy},
		"stuck on a channel":    {fakeProcess{dump: goroutine("chan send")}, message, true, cause.HungElsewhere},
		"prints only one stack": {fakeProcess{dump: withoutGIL}, message, true, cause.HungWithOneStack},
		"prints no stacks":      {fakeProcess{}, message, true, cause.HungWithoutStacks},
	} {
		synctest.Test(t, func(t *testing.T) {
			got := ""
			if r := Examine(t.Context(), Node{Process: &c.process, Probes: []Probe{c.probe}, HasQuorum: c.hasQuorum}); r != nil && r.Hangs {
				got = r.Event().Code
			}
			assert.Equal(t, c.want, got, name)
		})
	}
}

func TestStacksShowOnlyTheReadersFrames(t *testing.T) {
	script := filepath.Join(t.TempDir(), "store.py")
	require.NoError(t, os.WriteFile(script, []byte("with self.mu:\n"), 0o644))
	python := `Thread 0x7f (most recent call first):
  File "` + script + `", line 1 in put
  File "/usr/lib/python3.11/threading.py", line 975 in run
`
	java := `"pool-1-thread-2" #17 waiting for monitor entry
   java.lang.Thread.State: BLOCKED (on object monitor)
	at Store.put(Store.java:14)
	at java.lang.Thread.run(java.base@17.0.15/Thread.java:840)
`
	for stack, frames := range map[string][]string{
		goroutine("sync.RWMutex.RLock"): {"  node.go:20 in mine/raft.(*Node).commit", "  http.go:90 in serve.func1"},
		python:                          {"  store.py:1 in put: with self.mu:"},
		java:                            {"  Store.java:14 in Store.put"},
	} {
		assert.Equal(t, append([]string{"Waiting for a lock (2 threads):"}, frames...), describeThreads(parseStacks(stack+"\n"+stack)))
	}
}

func TestOnlyAHangShowsFrames(t *testing.T) {
	_, isDoubted := (&Report{Hangs: true}).Doubt()
	assert.False(t, isDoubted)
	dump := goroutine("select")
	e, _ := (&Report{Dump: dump, threads: parseStacks(dump)}).Doubt()
	assert.Regexp(t, `may hang.*stacks\.txt`, e.Text)
	assert.NotContains(t, e.Text, "node.go")
}

func TestALateAnswerIsQuotedAndIsNoHang(t *testing.T) {
	for status, kind := range map[int]string{http.StatusInternalServerError: cause.LateUnknown, http.StatusOK: cause.Silent} {
		synctest.Test(t, func(t *testing.T) {
			late := func(context.Context) curl.Reply {
				<-time.After(5 * time.Second)
				return curl.Reply{Response: &http.Response{StatusCode: status, Status: fmt.Sprint(status)}}
			}
			process := &fakeProcess{dump: goroutine("sync.Mutex.Lock")}
			e, isDoubted := Examine(t.Context(), Node{Process: process, Probes: []Probe{{Send: late}}}).Doubt()
			require.True(t, isDoubted)
			assert.Equal(t, kind, e.Kind)
			assert.Contains(t, e.Text, fmt.Sprint("after 5.0 s: ", status))
		})
	}
}

func TestAStalledStartShowsWhatCameBeforeAndItsFrames(t *testing.T) {
	n := Node{Process: &fakeProcess{dump: goroutine("sleep")}, Background: "The power failed."}
	why := errors.New("nothing is listening")
	assert.Regexp(t, `(?s)^hangs before it listens.*The power failed.*node\.go:20.*stacks\.txt`, ExamineStart(n, why, false).Event().Text)
	assert.NotContains(t, ExamineStart(n, why, true).Event().Text, "hangs", "it may only have the wrong port")
}

// bodyReader has a handler only while a client is connected.
type bodyReader struct {
	fakeProcess
	clients atomic.Int32
}

func (p *bodyReader) Stacks(time.Duration) string {
	if p.clients.Load() == 0 {
		return ""
	}
	return goroutine("IO wait")
}

func TestStacksAreTakenWhileARequestIsUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p bodyReader
		send := func(ctx context.Context) curl.Reply {
			p.clients.Add(1)
			defer p.clients.Add(-1)
			<-ctx.Done()
			return curl.Reply{Err: ctx.Err()}
		}
		assert.Contains(t, Examine(t.Context(), Node{Process: &p, Probes: []Probe{{Send: send}}}).Event().Text, "node.go:20")
	})
}
