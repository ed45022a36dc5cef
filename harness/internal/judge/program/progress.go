package program

import (
	"context"
	"fmt"
	"sync"
	"time"

	"zeyrho/harness/real"
)

// Unheard begins the warning that a store is not listening.
const Unheard = "Nobody is listening at 127.0.0.1:"

// The ends of that warning.
const (
	stillAtWork = "Your command is at work, and may be building your program, so the judge waits."
	wrongPort   = "Does your program listen on the PORT in its environment?"
)

// lookInterval is how often the judge looks at a command that does not listen yet.
const lookInterval = 5 * time.Second

// effort is what a command has done so far.
type effort struct {
	ran     time.Duration // by the processes that are still there
	printed string
}

func effortOf(process *real.Process) effort {
	return effort{process.Turns().Ran, process.Stdout() + process.Stderr()}
}

// differsFrom reports whether the command has done more since before than a server does that waits for requests.
func (e effort) differsFrom(before effort) bool {
	return e.printed != before.printed || (e.ran-before.ran).Abs() > lookInterval/20
}

// showProgress tells the reader what the judge is waiting for, if n is slow to start, until stop is called.
func (p *Program) showProgress(n *Node, process *real.Process) (stop func()) {
	what := "starting your store…"
	if p.Slack() > 0 {
		what = "restarting your store…"
	}
	progress := time.AfterFunc(time.Second, func() { p.Tell(Notice{what, Passing}) })

	ctx, cancel := context.WithCancel(context.Background())
	var watcher sync.WaitGroup
	watcher.Go(func() { p.warnWhileUnheard(ctx, portOf(n.Addr), func() effort { return effortOf(process) }) })
	return func() {
		progress.Stop()
		cancel()
		watcher.Wait()
		p.Tell(Notice{})
	}
}

// warnWhileUnheard says why a start may be taking so long, until ctx ends. It doubts the port only if the command
// is idle, and the store has never listened. Each warning is given once, however many starts there are.
func (p *Program) warnWhileUnheard(ctx context.Context, port int, look func() effort) {
	ticks := time.Tick(lookInterval)
	var before effort
	for looks := 0; ; looks++ {
		select {
		case <-ticks:
		case <-ctx.Done():
			return
		}
		now := look()
		switch {
		case looks == 0: // every program does something at first
		case now.differsFrom(before):
			p.warnOnce(port, stillAtWork)
		case p.Slack() == 0:
			p.warnOnce(port, wrongPort)
		}
		before = now
	}
}

func (p *Program) warnOnce(port int, why string) {
	if _, given := p.warned.LoadOrStore(why, true); !given {
		p.Tell(Notice{fmt.Sprint(Unheard, port, " yet. ", why), Warning})
	}
}
