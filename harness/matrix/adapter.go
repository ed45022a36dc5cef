package matrix

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
)

// adapter is the rig.Adapter of one run of a cell against our own programs.
type adapter struct {
	*Runner
	run  *rig.Control
	cell Cell

	nodeNames  []string // of all clusters
	leaderTerm int      // the term of the leader that was last seen
	seenIdle   bool     // the cluster was seen at rest, with every counter zero

	driverOps      []history.Op    // operations that the driver recorded; they replace the run's own
	driverFindings []check.Finding // the driver's findings, if nobody wants the run's history
}

func adapterOf(r *rig.Run) *adapter { return rig.AdapterOf[*adapter](r) }

func column(r *rig.Run) string { return adapterOf(r).cell.Column }

// stepProgram returns the path of the step's program.
func stepProgram(r *rig.Run) string { return adapterOf(r).programs[StepName(column(r))] }

// sharedFile returns where step 02 keeps everything.
func sharedFile(r *rig.Run) string { return filepath.Join(r.Dir, "store.kv") }

func (a *adapter) attach(c *rig.Control) rig.Adapter {
	a.run = c
	return a
}

// runCell runs the cell, and then the second act of a cluster that has come to rest.
func (a *adapter) runCell(r *rig.Run) {
	a.cell.Run(r)
	if a.seenIdle {
		playSecondAct(r.Cluster())
	}
}

func (a *adapter) judge(h *history.History) []check.Finding {
	if a.driverOps != nil {
		h.Ops = a.driverOps
	}
	if a.driverFindings != nil {
		return a.driverFindings
	}
	return a.cell.Judge(h)
}

// Open starts nothing before step 03: every client is a store of its own, or a process on the same file.
func (a *adapter) Open() {
	switch {
	case a.cell.StartsNothing:
	case a.cell.Groups:
		a.openGroups()
	case feature.Cluster.In(a.cell.Column):
		a.openCluster(a.addCluster(""))
	case feature.Server.In(a.cell.Column):
		s := a.run.AddServer()
		a.configure(s, a.cell.Flags)
		s.Start()
	}
}

// commandLine is what the adapter keeps for a rig.Server.
type commandLine struct {
	flags []string
	place []string // the flags that tell a node about its peers
	once  []string // for the next start only
}

func commandOf(s *rig.Server) *commandLine { return s.Attached.(*commandLine) }

// addFlags gives s more flags, from its next start on.
func addFlags(s *rig.Server, flags ...string) {
	commandOf(s).flags = slices.Concat(commandOf(s).flags, flags)
}

// newServer sets up a further server. It does not start it.
func (a *adapter) newServer(name string, flags ...string) *rig.Server {
	s := a.run.NewServer(name)
	a.configure(s, flags)
	return s
}

func (a *adapter) configure(s *rig.Server, flags []string) {
	s.Attached = &commandLine{flags: flags}
	if !feature.Journal.In(a.cell.Column) {
		s.Dir = ""
	}
}

// ServerSpec restarts a server at the address that it had.
func (a *adapter) ServerSpec(s *rig.Server) real.Spec {
	command := commandOf(s)
	all := slices.Concat(args(s, cmp.Or(s.Addr, "127.0.0.1:0"), s.Dir), command.place, command.once)
	command.once = nil
	return real.Spec{Name: s.Name, Path: stepProgram(s.R), Args: all}
}

// args returns a server's arguments, except those for its place in a cluster.
func args(s *rig.Server, listen, dir string) []string {
	args := []string{"-serve", "-listen", listen}
	if dir != "" {
		args = append(args, "-dir", dir)
	}
	return append(args, commandOf(s).flags...)
}

func (a *adapter) AwaitReady(s *rig.Server) {
	addr, err := s.Process.Listening(s.R.Ctx)
	s.R.Must(err)
	s.Addr = addr
	if commandOf(s).place != nil {
		m, err := s.Process.WaitErrLine(s.R.Ctx, peerAddrLine)
		s.R.Must(err)
		s.PeerAddr = m[1]
	}
}

// peerAddrLine matches the log line in which a node gives its address for other nodes.
var peerAddrLine = regexp.MustCompile(`msg=opened .*peers=(\S+)`)

func (a *adapter) ClientSpec(w *rig.Worker, address string) real.Spec {
	var args []string
	switch {
	case address != "":
		args = []string{"-connect", address, "-timeout", rig.ClientTimeout.String()}
		if w.Level != "" {
			args = append(args, "-read", w.Level)
		}
	case feature.SharedFile.In(a.cell.Column):
		flags := a.cell.Flags
		if flags == nil {
			flags = []string{"-size", fmt.Sprint(w.R.Scaled(32 << 20))}
		}
		args = append([]string{"-file", sharedFile(w.R)}, flags...)
	}
	return real.Spec{Name: w.Name(), Path: stepProgram(w.R), Args: args}
}

// Our programs start at once, and no power is cut under them.
func (a *adapter) Slack() time.Duration        { return 0 }
func (a *adapter) AfterKill(*rig.Server, bool) {}
func (a *adapter) AfterRun()                   {}

func (a *adapter) CleanUp([]check.Finding) { os.RemoveAll(a.run.Dir) }
