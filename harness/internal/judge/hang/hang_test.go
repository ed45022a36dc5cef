package hang

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/real"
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
	for name, c := range map[string]struct {
		process   fakeProcess
		probe     Probe
		hasQuorum bool
		want      string
	}{
		"refuses":              {fakeProcess{dump: locked}, Probe{Send: refuse}, true, ""},
		"paused":               {fakeProcess{halted: true}, message, true, ""},
		"starved":              {fakeProcess{step: real.Turns{Waited: patience}}, message, true, ""},
		"cut off":              {fakeProcess{dump: locked}, write, false, ""},
		"awaits its followers": {fakeProcess{dump: goroutine("select")}, write, true, ""},
		"deadlocked":           {fakeProcess{dump: locked}, write, true, cause.HungOnLock},
		"cut off, deadlocked":  {fakeProcess{dump: locked}, message, false, cause.HungOnLock},
		"loops":                {fakeProcess{dump: goroutine("running"), step: real.Turns{Ran: patience}}, message, true, cause.HungBusy},
		"stuck on a channel":   {fakeProcess{dump: goroutine("chan send")}, message, true, cause.HungElsewhere},
		"prints no stacks":     {fakeProcess{}, message, true, cause.HungWithoutStacks},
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

func TestOnlyMissingStacksLeaveADoubt(t *testing.T) {
	for r, want := range map[*Report]bool{{}: true, {Hangs: true}: false, {threads: parseStacks(goroutine("select"))}: false} {
		_, got := r.Doubt()
		assert.Equal(t, want, got, "%+v", r)
	}
}
