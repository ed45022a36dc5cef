package stages

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
)

// adapter is the rig.Adapter of one run against a reader's store.
type adapter struct {
	*Runner
	run  *rig.Control
	test Test

	fixture    *fixture.Fixture // nil until it begins
	powerFails bool             // the ending has begun
	files      fileWatch        // zero unless the test has a single server
	hangs      hangWatch
}

func adapterOf(r *rig.Run) *adapter { return rig.AdapterOf[*adapter](r) }

func (a *adapter) Open() {
	switch {
	case !kinds[a.test.Kind].startedStore:
	case a.test.Topology == nil:
		s := a.run.AddServer()
		a.files = fileWatch{dir: s.Dir, rec: a.run.Rec}
		s.BeforeLaunch = a.files.beforeStart
		s.Start()
	default:
		c := a.addCluster()
		a.linkWatched(c)
		a.startTogether(c.Nodes)
		c.AwaitLeader()
	}
	if a.test.Power {
		recordMissingPowerFailure(a.run.Run)
	}
}

// addCluster sets up the nodes of the test. It starts none.
func (a *adapter) addCluster() *rig.Cluster { return a.run.AddCluster(*a.test.Topology) }

func (a *adapter) Slack() time.Duration { return a.program.Slack() }

// ScanReplicas does nothing, and DescribeNodes says nothing: the protocol has no way to look into a node.
func (a *adapter) ScanReplicas() bool    { return false }
func (a *adapter) DescribeNodes() string { return "" }

// oneThreadEnv keeps a client, which does one thing at a time, from waking further threads.
const oneThreadEnv = "GOMAXPROCS=1"

// clientBudget is how many bytes of answers one client accepts. They all go into the history, and
// no workload gets near this from a store that returns what was written.
const clientBudget = 8 << 20

// ClientSpec gives a client with several addresses all of them, since no node has to say who leads.
func (a *adapter) ClientSpec(w *rig.Worker, address string) real.Spec {
	if c, ok := a.run.OnlyCluster(); ok && strings.Contains(address, ",") {
		for _, p := range c.ClientProxies {
			if !strings.Contains(address, p.URL()) {
				address += "," + p.URL()
			}
		}
	}
	limit := w.Timeout() + a.Slack()
	args := append(slices.Clone(a.Client[1:]), "-connect", address, "-timeout", limit.String(), fmt.Sprintf("-plain=%v", a.test.Plain))
	if a.program.Subreaper != nil {
		args = append(args, "-budget", fmt.Sprint(clientBudget))
	}
	return real.Spec{Name: w.Name(), Path: a.Client[0], Args: args, Env: []string{oneThreadEnv}}
}

func isClient(p *real.Process) bool { return strings.HasPrefix(p.Name, "client ") }

func (a *adapter) UnexpectedExit(p *real.Process) string {
	if !p.Ended() || p.Asked() || p.MayEnd || isClient(p) {
		return ""
	}
	return fmt.Sprintf("%v unexpectedly%s", p.Exit(), lastWords(p))
}

// EventKind blames the store for anything that does not happen in time.
func (a *adapter) EventKind(err error) string {
	switch {
	case errors.Is(err, errStoreGone), errors.Is(err, errStoreHangs): // the crash or the hang is what counts
		return history.Note
	case errors.Is(err, rig.ErrNotEmpty), errors.Is(err, rig.ErrNoList):
		return history.Crash
	case errors.As(err, new(rig.Overdue)):
		return history.Overdue
	}
	return history.Trouble
}

func (a *adapter) AfterRun() {
	if a.files.dir != "" {
		a.files.finish()
	}
	a.noteRealFullDisk()
	a.noteOneConnection()
	for _, s := range a.hangs.servers() {
		a.noteSnapshot(cause.SnapshotAtEnd, s.Name, s.Dir)
	}
}

// CleanUp keeps the store's files and its output, unless the run passed.
func (a *adapter) CleanUp(findings []check.Finding) {
	if check.All(findings).Verdict == check.Pass {
		os.RemoveAll(a.run.Dir)
		return
	}
	starts := map[string]int{}
	for _, p := range a.run.Processes() {
		if !isClient(p) {
			starts[p.Name]++
			name := fmt.Sprintf("%s-said-%d.txt", p.Name, starts[p.Name])
			os.WriteFile(filepath.Join(a.run.Dir, name), []byte(p.Stdout()+p.Stderr()), 0o644)
		}
	}
}
