package explore

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"zeyrho/harness/util/stacktrace"
)

// maxSteps ends a schedule that would never end by itself.
const maxSteps = 10_000

// World is one execution of a program under one schedule.
//
// Invariants:
//   - At most one task runs at a time, and running points to it. During Setup and during the final
//     check, running == outside.
//   - The choices alone determine what happens.
type World struct {
	tasks   []*Task
	locks   []*RWMutex
	running *Task
	outside *Task // stands for code that runs in none of the tasks
	last    *Task // the task that took the last step; nil before the first
	telling bool  // whether to keep a trace, which costs more than the run itself
	trace   []Event
	err     error // the first panic in a task
}

// Event is one line of the narrative: what a task did.
type Event struct {
	Task int
	Text string
}

// Task is a goroutine or a process of the program. Only its own body may call its methods.
type Task struct {
	Name   string
	w      *World
	id     int
	dead   bool
	ended  bool
	locks  int         // write locks taken so far
	rlocks int         // read locks taken so far
	ready  func() bool // nil unless the task is waiting
	why    func() string
	next   func() (struct{}, bool)
	stop   func()
	yield  func(struct{}) bool
}

// Process adds a task. The task runs up to its first yield point before the schedule begins, so it
// must not touch anything shared until then. If the bounds allow, a schedule may kill it at any
// yield point. The kernel then frees its locks, but nothing else is undone.
func (w *World) Process(name string, body func(*Task)) {
	t := &Task{Name: name, w: w, id: len(w.tasks)}
	w.tasks = append(w.tasks, t)
	t.next, t.stop = iter.Pull(func(yield func(struct{}) bool) {
		defer t.end()
		t.yield = yield
		body(t)
	})
}

// abandoned is the panic that unwinds the stack of a killed task.
type abandoned struct{}

func (t *Task) end() {
	t.ended = true
	switch p := recover().(type) {
	case nil, abandoned:
	default:
		t.w.err = cmp.Or(t.w.err, fmt.Errorf("%s panicked%s: %v", t.Name, stacktrace.Here(), p))
	}
}

// Locks returns how many write locks and read locks the task has taken.
func (t *Task) Locks() (writing, reading int) { return t.locks, t.rlocks }

// Yield lets other tasks take their turns.
func (t *Task) Yield() { t.w.step() }

// Logf adds a line to the task's column of the narrative.
func (t *Task) Logf(format string, args ...any) {
	if t.w.telling && t != t.w.outside && !t.dead {
		t.w.trace = append(t.w.trace, Event{t.id, fmt.Sprintf(format, args...)})
	}
}

// step lets other tasks take their turns. Outside the tasks, it does nothing.
func (w *World) step() { w.wait(nil, nil) }

// wait lets other tasks take their turns until ready reports that the running task can go on. If
// there is a deadlock, why explains it.
func (w *World) wait(ready func() bool, why func() string) {
	t := w.running
	switch {
	case t == w.outside && ready != nil:
		panic("waits for ever: " + why())
	case t == w.outside:
		return
	case t.dead: // its deferred calls run; the world has stopped for it
		panic(abandoned{})
	}
	t.ready, t.why = ready, why
	if !t.yield(struct{}{}) {
		panic(abandoned{})
	}
	t.ready, t.why = nil, nil
}

// resume lets t take one step: up to its next yield point, or to its end.
func (w *World) resume(t *Task) {
	w.running, w.last = t, t
	t.next()
	w.running = w.outside
}

// kill ends t where it stands. Its deferred calls run, but they have no effect on the world.
func (w *World) kill(t *Task) {
	t.dead, w.running = true, t
	t.stop()
	t.ended = true
	w.running = w.outside
	for _, l := range w.locks {
		l.free(t)
	}
}

func (t *Task) runnable() bool { return !t.ended && (t.ready == nil || t.ready()) }

// options lists what can happen next. The first option is always the dullest:
// the same task goes on.
func (w *World) options(preemptive, deaths bool) []Choice {
	var all []Choice
	stay := w.last != nil && w.last.runnable()
	if stay {
		all = append(all, Choice{Task: w.last.id})
	}
	for _, t := range w.tasks {
		if t != w.last && t.runnable() && (preemptive || !stay) {
			all = append(all, Choice{Task: t.id})
		}
	}
	// Killing a task later, while others run, shows them nothing that killing it at once does not:
	// its locks are freed either way. And when no task can go on, no death comes to the rescue.
	if deaths && len(all) > 0 && w.last != nil && !w.last.ended {
		all = append(all, Choice{w.last.id, true})
	}
	return all
}

// Run is one schedule and its result.
type Run struct {
	Schedule    Schedule
	Preemptions int
	Deaths      int
	Err         error // nil if all went well
	Tasks       []string
	Trace       []Event // set by Replay, and in Report.First

	others [][]Choice // the untried alternatives to each choice
	lost   bool       // the schedule asked for a choice that did not exist
}

// simpler reports whether r is the simpler failure: fewer preemptions, then fewer deaths, then
// fewer steps.
func (r *Run) simpler(than *Run) bool {
	return slices.Compare([]int{r.Preemptions, r.Deaths, len(r.Schedule)},
		[]int{than.Preemptions, than.Deaths, len(than.Schedule)}) < 0
}

// execute runs the program once, following s. After the end of s, it always takes the first option.
func execute(setup Setup, b Bounds, telling bool, s Schedule) (r Run) {
	w := &World{telling: telling}
	w.outside = &Task{Name: "the program", w: w}
	w.running = w.outside
	check := setup(w)
	for _, t := range w.tasks {
		w.resume(t)
		r.Tasks = append(r.Tasks, t.Name)
	}
	w.last = nil
	for len(r.Schedule) < maxSteps && w.err == nil {
		options := w.options(!b.Preempt || r.Preemptions < b.Preemptions, r.Deaths < b.Deaths)
		if len(options) == 0 {
			break
		}
		i := 0
		if depth := len(r.Schedule); depth < len(s) {
			i = slices.Index(options, s[depth])
		}
		if i < 0 {
			r.lost = true
			break
		}
		r.others = append(r.others, options[i+1:])
		w.take(options[i], &r)
	}
	r.Err = w.outcome(check)
	r.Trace = w.trace
	return r
}

func (w *World) take(c Choice, r *Run) {
	t := w.tasks[c.Task]
	r.Schedule = append(r.Schedule, c)
	if c.Die {
		r.Deaths++
		t.Logf("killed")
		w.kill(t)
		return
	}
	if w.last != nil && w.last != t && w.last.runnable() {
		r.Preemptions++
	}
	w.resume(t)
}

// outcome ends the remaining tasks and returns what went wrong, if anything.
func (w *World) outcome(check func() error) (err error) {
	err = cmp.Or(w.err, w.stuck())
	for _, t := range w.tasks {
		if !t.ended {
			w.kill(t)
		}
	}
	if err != nil || check == nil {
		return err
	}
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("after the end: %v", p)
		}
	}()
	return check()
}

// stuck returns an error if a task has not ended.
func (w *World) stuck() error {
	var waiting []string
	for _, t := range w.tasks {
		switch {
		case t.ended:
		case t.runnable():
			return fmt.Errorf("still running after %d steps", maxSteps)
		default:
			waiting = append(waiting, t.Name+" "+t.why())
		}
	}
	if waiting == nil {
		return nil
	}
	return fmt.Errorf("deadlock: %s", strings.Join(waiting, ", "))
}
