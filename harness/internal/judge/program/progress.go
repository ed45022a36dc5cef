package program

import (
	"context"
	"fmt"
	"strings"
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

// idleLooks is how many looks in a row must find a command idle, and listening elsewhere, before the judge gives up.
// Listening alone shows nothing, since a build tool may do that too.
const idleLooks = 3

// effort is what a command has done so far.
type effort struct {
	ran       time.Duration // by the processes that are still there
	printed   string
	elsewhere string // the addresses at which it listens, apart from its PEER_PORT
}

func effortOf(n *Node, process *real.Process) effort {
	var addrs []string
	for _, addr := range process.ListensAt() {
		if int(addr.Port()) != portOf(n.PeerAddr) {
			addrs = append(addrs, addr.String())
		}
	}
	return effort{process.Turns().Ran, process.Stdout() + process.Stderr(), strings.Join(addrs, " and ")}
}

// differsFrom reports whether the command has done more since before than a server does that waits for requests.
func (e effort) differsFrom(before effort) bool {
	return e.printed != before.printed || e.elsewhere != before.elsewhere || (e.ran-before.ran).Abs() > lookInterval/20
}

// whereItListens returns a sentence to append to another, or "".
func (e effort) whereItListens() string {
	if e.elsewhere == "" {
		return ""
	}
	return " Your command listens at " + e.elsewhere + "."
}

// showProgress tells the reader what the judge is waiting for, if n is slow to start, until stop is called.
// It calls giveUp if n has settled at another address.
func (p *Program) showProgress(n *Node, process *real.Process, giveUp func()) (stop func()) {
	what := "starting your store…"
	if p.Slack() > 0 {
		what = "restarting your store…"
	}
	progress := time.AfterFunc(time.Second, func() { p.Tell(Notice{what, Passing}) })

	ctx, cancel := context.WithCancel(context.Background())
	var watcher sync.WaitGroup
	watcher.Go(func() {
		if p.warnWhileUnheard(ctx, portOf(n.Addr), func() effort { return effortOf(n, process) }) {
			giveUp()
		}
	})
	return func() {
		progress.Stop()
		cancel()
		watcher.Wait()
		p.Tell(Notice{})
	}
}

// warnWhileUnheard says why a start may be taking so long, until ctx ends. It doubts the port only if the command
// is idle, and the store has never listened. Each warning is given once, however many starts there are.
// It returns early, with true, if such a command stays idle while it listens elsewhere.
func (p *Program) warnWhileUnheard(ctx context.Context, port int, look func() effort) (settledElsewhere bool) {
	ticks := time.Tick(lookInterval)
	var before effort
	idle := 0
	for looks := 0; ; looks++ {
		select {
		case <-ticks:
		case <-ctx.Done():
			return false
		}
		now := look()
		switch {
		case looks == 0: // every program does something at first
		case now.differsFrom(before):
			idle = 0
			p.warnOnce(port, stillAtWork, now)
		case p.Slack() == 0:
			idle++
			p.warnOnce(port, wrongPort, now)
		}
		if idle >= idleLooks && now.elsewhere != "" {
			return true
		}
		before = now
	}
}

func (p *Program) warnOnce(port int, why string, seen effort) {
	if _, given := p.warned.LoadOrStore(why, true); !given {
		p.Tell(Notice{fmt.Sprint(Unheard, port, " yet. ", why, seen.whereItListens()), Warning})
	}
}
