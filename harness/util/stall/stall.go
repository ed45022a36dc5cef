// Package stall tells a Go program that has deadlocked or spins from one on a busy machine.
//
// A timeout cannot tell. So this package counts only the program's own time: the time in which all its
// threads sleep, and the processor time that it gets. Time in which a thread waits for a processor or
// for the disk, or in which the machine stands still, counts for nothing.
package stall

import (
	"context"
	"os/exec"
	"slices"
	"syscall"
	"time"

	"zeyrho/harness/util/poll"
	"zeyrho/harness/util/stacktrace"
)

// Kind is how a program has stalled.
type Kind int

// The kinds.
const (
	None Kind = iota
	Blocked
	Spinning
)

// Describe says where a program has stalled, given its stacks. Its subject is left to the caller: "spins in …".
func (k Kind) Describe(stacks string) string {
	if k == Spinning {
		return stacktrace.Spinning(stacks)
	}
	return stacktrace.Blocked(stacks)
}

// Limits say how long a program and its descendants may go without progress. The zero value sets no limit.
type Limits struct {
	Sleep time.Duration // how long they may all sleep
	CPU   time.Duration // how much processor time one of them may use; 0 means any amount

	// Progressed, if not nil, reports whether there has been progress since it was last called.
	Progressed func() bool
}

// ForTests returns limits that no test of a step comes near, unless FULL=1 has lengthened it.
func ForTests() Limits { return Limits{Sleep: 8 * time.Second, CPU: 20 * time.Second} }

// looks is how often a program is looked at within Limits.Sleep.
const looks = 10

// graceSeconds is how long a program may take to print its stacks and end.
const graceSeconds = 30

// Run is cmd.Run, but ends a program that has stalled. The program then prints its stacks to its standard error.
func (l Limits) Run(cmd *exec.Cmd) (kind Kind, exit error) {
	if l.Sleep == 0 {
		return None, cmd.Run()
	}
	cmd.WaitDelay = graceSeconds * time.Second // an orphan may hold its output open
	if err := cmd.Start(); err != nil {
		return None, err
	}
	runs, ended := context.WithCancel(context.Background())
	go func() {
		exit = cmd.Wait()
		ended()
	}()
	kind = l.Await(runs, cmd.Process.Pid)
	signal := syscall.SIGQUIT
	for round := 0; runs.Err() == nil; round++ { // go test may start another test before it hears the signal
		if round == graceSeconds {
			signal = syscall.SIGKILL
		}
		for _, p := range slices.Backward(family(cmd.Process.Pid)) {
			_ = p.signal(signal) // it may have ended
		}
		poll.Sleep(runs, time.Second)
	}
	return kind, exit
}

// Await waits until the process pid has stalled, or returns None when ctx ends.
func (l Limits) Await(ctx context.Context, pid int) Kind {
	m := meter{Limits: l}
	for poll.Sleep(ctx, l.Sleep/looks) {
		if l.Progressed != nil && l.Progressed() {
			m = meter{Limits: l}
		} else if kind := m.look(family(pid)); kind != None {
			return kind
		}
	}
	return None
}

// meter adds up a program's own time since its last progress.
type meter struct {
	Limits
	first, latest map[int]time.Duration // each process's processor time at those looks
	asleep        int                   // how many looks have found everybody asleep since the last real work
}

func (m *meter) look(processes []process) Kind {
	if m.first == nil {
		m.first, m.latest = map[int]time.Duration{}, map[int]time.Duration{}
	}
	var work time.Duration
	for _, p := range processes {
		if _, known := m.first[p.pid]; !known {
			m.first[p.pid] = p.cpu
		}
		if m.CPU > 0 && p.cpu-m.first[p.pid] >= m.CPU {
			return Spinning
		}
		work += p.cpu - m.latest[p.pid]
		m.latest[p.pid] = p.cpu
	}

	forTimers := m.Sleep / looks / 5 // what the tickers of a blocked program may use between two looks
	switch {
	case work > forTimers:
		m.asleep = 0
	case len(processes) > 0 && !slices.ContainsFunc(processes, func(p process) bool { return p.awake }):
		m.asleep++
	}
	if m.asleep >= looks {
		return Blocked
	}
	return None
}
