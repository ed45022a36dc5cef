// Package explore tests concurrent code under every interleaving of its goroutines, for step 02.
//
// A task stands for a goroutine or a process. It runs as a coroutine (iter.Pull), so exactly one
// task runs at a time. It can lose its turn only at a yield point: before it takes a lock, after it
// releases one, before a load or a store of the shared Memory, and wherever it calls Yield.
//
// A schedule lists which task went next at each yield point. Nothing else decides what happens, so
// a schedule can be replayed and all schedules can be tried. The search is depth first, and it runs
// the program from the beginning for each schedule.
//
// It has blind spots. Two plain accesses with no yield point between them are one step here, but
// may be two in a real run (the race detector watches those). Loads and stores happen in program
// order, which is true of Go's atomics and of nothing else. And a task that spins instead of
// waiting on a lock looks like a program that never ends.
package explore

import (
	"fmt"
	"strings"
)

// Setup builds the program to explore. On every call it creates fresh shared state and adds the
// tasks with Process. The function it returns checks the state after all tasks have ended; it may
// be nil.
type Setup func(w *World) (check func() error)

// Bounds limits the exploration. The zero value allows any number of preemptions and no deaths.
type Bounds struct {
	Preempt     bool // whether the limit in Preemptions applies
	Preemptions int  // how often a schedule may take the turn from a task that could go on
	Deaths      int  // how many processes a schedule may kill
}

// Choice is one decision in a schedule: a task takes a step, or is killed right after taking one.
type Choice struct {
	Task int
	Die  bool
}

// Schedule is a list of choices. As a string it has one letter per step, A for the first task, and
// an exclamation mark after a task that is killed: "AAB!A".
type Schedule []Choice

func (s Schedule) String() string {
	var b strings.Builder
	for _, c := range s {
		if c.Die {
			b.WriteByte('!')
		} else {
			b.WriteByte(byte('A' + c.Task))
		}
	}
	return b.String()
}

// ParseSchedule is the reverse of Schedule.String.
func ParseSchedule(text string) (Schedule, error) {
	var s Schedule
	for i := range len(text) {
		switch {
		case text[i] >= 'A' && text[i] <= 'Z':
			s = append(s, Choice{Task: int(text[i] - 'A')})
		case text[i] == '!' && len(s) > 0:
			s = append(s, Choice{Task: s[len(s)-1].Task, Die: true})
		default:
			return nil, fmt.Errorf("schedule %q: byte %d is invalid", text, i)
		}
	}
	return s, nil
}

// Report is the result of an exploration.
type Report struct {
	Schedules int  // schedules tried: every one within the bounds
	Failed    int  // schedules that failed
	First     *Run // the simplest failure, or nil if none; after Replay, the replayed run
}

// Exhaustive tries every schedule within the bounds. Failures go into the report. An error means
// that the program cannot be explored, because it behaved differently when it was run again.
func Exhaustive(setup Setup, b Bounds) (r Report, err error) {
	var next Schedule // beyond its end, the first option is always taken
	for {
		run := execute(setup, b, false, next)
		if run.lost {
			return r, fmt.Errorf("the program is not deterministic: %s could not be replayed", run.Schedule)
		}
		r.Schedules++
		if run.Err != nil {
			r.Failed++
			if r.First == nil || run.simpler(r.First) {
				r.First = &run
			}
		}
		i := len(run.others) - 1
		for i >= 0 && len(run.others[i]) == 0 {
			i--
		}
		if i < 0 {
			return r, r.tell(setup)
		}
		next = append(run.Schedule[:i:i], run.others[i][0])
	}
}

// tell replays the simplest failure to record its trace.
func (r *Report) tell(setup Setup) error {
	if r.First == nil {
		return nil
	}
	again, err := Replay(setup, r.First.Schedule)
	if err == nil && again.Failed == 0 {
		err = fmt.Errorf("%s failed once (%w) but not when replayed", r.First.Schedule, r.First.Err)
	}
	r.First = again.First
	return err
}

// Replay runs a single schedule. If the schedule ends before the program does, the running task
// continues as long as it can, followed by the first task that can run.
func Replay(setup Setup, s Schedule) (Report, error) {
	run := execute(setup, Bounds{Deaths: len(s)}, true, s)
	r := Report{Schedules: 1, First: &run}
	if run.Err != nil {
		r.Failed = 1
	}
	if run.lost {
		return r, fmt.Errorf("schedule %s: impossible after %s", s, run.Schedule)
	}
	return r, nil
}
