package program

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/poll"
	"zeyrho/harness/util/slicesx"
)

// unheard begins the warning that a store is not listening.
const unheard = "Nothing is listening at 127.0.0.1:"

// The ends of that warning.
const (
	stillAtWork = "Your command is busy, perhaps building your program, so the judge is waiting."
	wrongPort   = "Does your program listen on the PORT in its environment?"
)

const (
	// lookInterval is how often the judge looks at a command that does not listen yet.
	lookInterval = 2500 * time.Millisecond
	// warnAfter is how long a start may take without a warning.
	warnAfter = 10 * time.Second
	// stallLimit is how long a first start may be stalled: idle, with nothing to wait for.
	stallLimit = 5 * lookInterval
	// minStall is how long a start that has run out of time must have been stalled for that to be the reason.
	minStall = 2 * lookInterval
)

// effort is what a command has done so far.
type effort struct {
	ran            time.Duration // by the processes that are still there
	waited         time.Duration // for a processor
	printed        string
	elsewhere      string // the addresses at which it listens, apart from its PEER_PORT
	mayAwaitOthers bool   // such as a build daemon or a download; the other nodes do not count
}

func effortOf(n *Node, process *real.Process) effort {
	others := slicesx.Filter(process.ListensAt(), func(addr netip.AddrPort) bool { return int(addr.Port()) != portOf(n.PeerAddr) })
	addrs := slicesx.Map(others, netip.AddrPort.String)
	peerPorts := []int{portOf(n.PeerAddr)}
	for _, addr := range n.Peers {
		peerPorts = append(peerPorts, portOf(addr))
	}
	turns := process.Turns()
	return effort{
		ran: turns.Ran, waited: turns.Waited, printed: process.Stdout() + process.Stderr(),
		elsewhere: strings.Join(addrs, " and "), mayAwaitOthers: process.MayAwaitOthers(peerPorts...),
	}
}

// differsFrom reports whether the command has done more since before than a server does that waits for requests.
func (e effort) differsFrom(before effort) bool {
	return e.printed != before.printed || e.elsewhere != before.elsewhere || (e.ran-before.ran).Abs() > lookInterval/20
}

// showProgress tells the reader what the judge is waiting for, if a start is slow, until stop is called.
func (p *Program) showProgress() (stop func()) {
	what := "starting your store…"
	if p.Slack() > 0 {
		what = "restarting your store…"
	}
	progress := time.AfterFunc(time.Second, func() { p.Tell(Notice{what, Passing}) })
	return func() {
		progress.Stop()
		p.Tell(Notice{})
	}
}

// watchStart looks at a command that does not listen yet, until stop is called. stalled returns for how long
// the command has been idle, with nothing to wait for.
func (p *Program) watchStart(port int, look func() effort) (stalled func() time.Duration, stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var stalledLooks atomic.Int64
	var watcher sync.WaitGroup
	watcher.Go(func() {
		var before effort
		for waited := lookInterval; poll.Sleep(ctx, lookInterval); waited += lookInterval {
			now := look()
			isAtWork := waited == lookInterval || now.differsFrom(before) // every program does something at first
			isStarved := now.waited-before.waited > lookInterval/2
			if isAtWork || isStarved || now.mayAwaitOthers {
				stalledLooks.Store(0)
			} else {
				stalledLooks.Add(1)
			}
			if waited >= warnAfter {
				p.warnUnheard(port, isAtWork, now)
			}
			before = now
		}
	})
	stalled = func() time.Duration { return time.Duration(stalledLooks.Load()) * lookInterval }
	return stalled, func() {
		cancel()
		watcher.Wait()
	}
}

// warnUnheard says why a start may be taking so long. It doubts the port only if the command is idle, and the store
// has never listened. Each warning is given once, however many starts there are.
func (p *Program) warnUnheard(port int, isAtWork bool, seen effort) {
	if !isAtWork && p.Slack() > 0 {
		return
	}
	why := wrongPort
	if isAtWork {
		why = stillAtWork
	}
	if _, given := p.warned.LoadOrStore(why, true); given {
		return
	}
	if seen.elsewhere != "" {
		why += " Your command listens at " + seen.elsewhere + "."
	}
	p.Tell(Notice{fmt.Sprint(unheard, port, " yet. ", why), Warning})
}
