// Package story is for writing stories: tests that show who gets hurt without one rule of a step.
//
// A story is the shortest run that shows it. The step's own code plays it, without randomness. It
// is judged only by what the clients hear, so another right design passes too, and it plays on
// after a wrong answer. A story is a plain Go test (see Begin) or a script (see Scripts), in the
// folder stories of its step.
//
// make step-N plays the stories first, make trace-N plays one slowly, and the pages quote them.
package story

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/util/settle"
	"zeyrho/harness/util/stacktrace"
)

// About says what a story teaches: see [storyrun.About] for its fields.
type About = storyrun.About

// Story is a story that is being played. Several goroutines may use it.
type Story struct {
	t *testing.T

	mu    sync.Mutex
	run   storyrun.Run
	heard map[string]string // the answer to each client's latest request; "" until it comes

	spellings map[string][]string // by client, other ways to write that answer

	painters    []func(*Picture)
	failsOnHarm atomic.Bool // see storyrun.NobodyHurt
}

var wordBreak = regexp.MustCompile(`([a-z0-9])([A-Z])`)

// Begin begins a story, which ends with its test. TestLostReply is the story lost-reply.
func Begin(t *testing.T, about About) *Story {
	t.Helper()
	name := wordBreak.ReplaceAllString(strings.TrimPrefix(path.Base(t.Name()), "Test"), "$1-$2")
	return begin(t, storyrun.Run{Name: strings.ToLower(name), About: about})
}

func begin(t *testing.T, head storyrun.Run) *Story {
	t.Helper()
	head.Test = t.Name()
	s := &Story{t: t, run: head, heard: map[string]string{}, spellings: map[string][]string{}}
	s.add(storyrun.Event{Kind: storyrun.Began, Run: &head})
	t.Cleanup(s.end)
	if os.Getenv(storyrun.ListVariable) != "" {
		t.SkipNow()
	}
	return s
}

func (s *Story) end() {
	s.t.Helper()
	s.nameDeadlock()
	if !s.t.Failed() && !isPanicking() { // otherwise Go is about to say why, which belongs to the run
		s.add(storyrun.Event{Kind: storyrun.Ended})
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.run.Failed() {
		s.t.Fail()
	}
	if os.Getenv(storyrun.EventsVariable) == "" {
		s.t.Log("\n" + s.run.Tell())
	}
}

// nameDeadlock says where a client is stuck, if one has waited in vain up to the end of a failed story.
func (s *Story) nameDeadlock() {
	s.mu.Lock()
	waitedInVain := s.run.Failed() && slices.Contains(slices.Collect(maps.Values(s.heard)), storyrun.NoAnswer)
	s.mu.Unlock()
	if !waitedInVain {
		return
	}
	if where := stacktrace.Locked(settle.Stacks()); where != "" {
		s.add(storyrun.Event{Kind: storyrun.Failure, Text: "The store " + where + "."})
	}
}

// isPanicking reports whether a panic has led to this cleanup. Package testing marks such a test as
// failed only afterwards.
func isPanicking() bool { return strings.Contains(string(debug.Stack()), "\npanic(") }

func (s *Story) add(e storyrun.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.run.Events = append(s.run.Events, e)
	switch {
	case e.Kind == storyrun.Move && e.Client != "":
		s.heard[e.Client] = ""
		delete(s.spellings, e.Client)
	case e.Kind == storyrun.Answer:
		s.heard[e.Client] = e.Text
	}

	if os.Getenv(storyrun.EventsVariable) != "" {
		if err := e.Write(os.Stdout); err != nil {
			s.t.Error(err)
		}
	}
}

// Say narrates. The words must be true of broken code too.
func (s *Story) Say(format string, args ...any) {
	s.add(storyrun.Event{Kind: storyrun.Narration, Text: fmt.Sprintf(format, args...)})
}

// Move announces what happens next. A client's request begins with a name: "Alice: get seat".
func (s *Story) Move(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	client, _ := storyrun.SplitRequest(text)
	s.add(storyrun.Event{Kind: storyrun.Move, Client: client, Text: text})
	s.Look()
}

// Show notes something inside the store. It is never judged, except as Scripts says.
func (s *Story) Show(format string, args ...any) {
	e := storyrun.Event{Kind: storyrun.Detail, Text: fmt.Sprintf(format, args...)}
	if harm, isHarm := strings.CutPrefix(e.Text, storyrun.HarmMark); isHarm && s.failsOnHarm.Load() {
		e = storyrun.Event{Kind: storyrun.Failure, Text: harm}
	}
	s.add(e)
	s.Look()
}

// Turn notes which node's code runs next, for make trace-N. "" ends the turn.
func (s *Story) Turn(node string) {
	s.Look()
	s.add(storyrun.Event{Kind: storyrun.Turn, Text: node})
}

// Stopped notes why a node has ended or does not start, although no move made it.
func (s *Story) Stopped(node string, reason error) {
	s.add(storyrun.Event{Kind: storyrun.Stopped, Text: fmt.Sprintf("%s is down: %v", node, reason)})
}

// Answer notes the answer to a client's latest request. Expect also accepts its other spellings, such as
// "ok, at 2@1.n1" for "ok, at 2@1".
func (s *Story) Answer(client, answer string, spellings ...string) {
	s.add(storyrun.Event{Kind: storyrun.Answer, Client: client, Text: answer})

	s.mu.Lock()
	defer s.mu.Unlock()
	s.spellings[client] = spellings
}

// Heard returns the answer to a client's latest request, or "no answer".
func (s *Story) Heard(client string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return cmp.Or(s.heard[client], storyrun.NoAnswer)
}

// Expect judges the answer to a client's latest request, which must be one of those that are
// right. "ok" also stands for "ok, …" and "ok: …", and "no answer" for a client that still waits.
// A value needs no quotes, and may have curly ones.
func (s *Story) Expect(client string, right ...string) {
	s.mu.Lock()
	heard, hasAsked := s.heard[client]
	spellings := s.spellings[client]
	s.mu.Unlock()
	if !hasAsked {
		s.add(storyrun.Event{Kind: storyrun.Misread, Text: client + " has made no request"})
		return
	}
	if heard == "" {
		s.Answer(client, storyrun.NoAnswer)
	}
	heard = cmp.Or(heard, storyrun.NoAnswer)

	matches := func(want string) bool {
		return slices.ContainsFunc(append([]string{heard}, spellings...), func(answer string) bool {
			return answer == want || strings.HasPrefix(answer, want+", ") || strings.HasPrefix(answer, want+": ")
		})
	}
	verdict := storyrun.Wrong
	straight := strings.NewReplacer("“", `"`, "”", `"`).Replace
	if slices.ContainsFunc(right, func(want string) bool {
		return matches(want) || matches(strconv.Quote(want)) || matches(straight(want))
	}) {
		verdict = storyrun.Right
	}
	s.add(storyrun.Event{Kind: verdict, Client: client, Heard: heard, Text: strings.Join(right, " or ")})
}
