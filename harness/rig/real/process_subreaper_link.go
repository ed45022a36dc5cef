package real

import (
	"fmt"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"
)

// subreaperLink is the harness's side of a program that runs below a subreaper. process_subreaper.go has the other.
type subreaperLink struct {
	lifeline *os.File
	reports  *os.File
	process  member
	first    int // the pid of the program's first process

	mu     sync.Mutex
	recent []member // see recentTree
	listed time.Time
}

// startBelowSubreaper starts p, whose command is a subreaper, and waits until the subreaper has started the program.
func (w *World) startBelowSubreaper(p *Process) error {
	theirLifeline, lifeline, err := os.Pipe()
	if err != nil {
		return err
	}
	reports, theirReports, err := os.Pipe()
	if err != nil {
		closeAll(theirLifeline, lifeline)
		return err
	}
	k := &subreaperLink{lifeline: lifeline, reports: reports}
	p.subreaper = k
	p.cmd.ExtraFiles = []*os.File{theirLifeline, theirReports}
	p.cmd.SysProcAttr = subreaperAttributes()
	p.cmd.Env = withOneProcessor(p.cmd.Env)
	if p.PowerDir != "" {
		var theirs []*os.File
		theirs, err = p.connectPower()
		p.cmd.ExtraFiles = append(p.cmd.ExtraFiles, theirs...)
	}
	if err == nil {
		err = w.startPlain(p)
	}
	closeAll(p.cmd.ExtraFiles...)
	if err != nil {
		closeAll(lifeline, reports)
		return err
	}
	k.process, _ = lookUp(p.cmd.Process.Pid)
	fmt.Fscan(k.reports, &k.first) // if the subreaper fails, the program seems to end, with the reason in its output
	return nil
}

func closeAll(files ...*os.File) {
	for _, f := range files {
		f.Close()
	}
}

// exit returns how the first process ended. The subreaper must have ended; if it did so without a
// report, exit returns subreapers, its own exit.
func (k *subreaperLink) exit(subreapers Exit) Exit {
	defer closeAll(k.lifeline, k.reports)
	var status syscall.WaitStatus
	if _, err := fmt.Fscan(k.reports, &status); err != nil {
		return subreapers
	}
	return exitOf(status)
}

// tree returns the program's processes.
func (k *subreaperLink) tree() []member {
	tree := descendants(k.process.pid)
	if k.process.gone() { // these may be the children of somebody else
		return nil
	}
	return tree
}

// recentTree is like tree, but costs less: the list may be a second old.
func (k *subreaperLink) recentTree() []member {
	k.mu.Lock()
	defer k.mu.Unlock()
	if time.Since(k.listed) > time.Second {
		k.recent, k.listed = k.tree(), time.Now()
	}
	return k.recent
}

// signal sends s to all processes, except that SIGTERM goes where Process.Terminate says.
func (k *subreaperLink) signal(s syscall.Signal, port int) error {
	switch s {
	case syscall.SIGKILL:
		k.lifeline.Close()
		return nil
	case syscall.SIGSTOP:
		return stopAll(k.tree)
	case syscall.SIGTERM:
		return k.terminate(port)
	}
	return signalAll(k.tree(), s)
}

func (k *subreaperLink) terminate(port int) error {
	tree := k.tree()
	asked := servers(tree, port)
	if len(asked) == 0 { // perhaps the port is a container's, and one of them passes signals on
		asked = tree
	}
	go func() {
		for slices.ContainsFunc(asked, func(m member) bool { return !m.gone() }) {
			time.Sleep(10 * time.Millisecond)
		}
		time.Sleep(lingering)
		k.lifeline.Close()
	}()
	return signalAll(asked, syscall.SIGTERM)
}

// lingering is how long a wrapper may take to end after its server. One that watches files for
// changes never does.
const lingering = time.Second
