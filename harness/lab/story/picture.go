package story

import (
	"os"
	"slices"

	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/util/unexported"
)

// Picture is what a page or a trace shows of a store at one moment: lanes of boxes, and messages between their owners.
type Picture = diagram.State

// Lane is a named row of boxes, such as a queue or a map.
type Lane = diagram.Lane

// Box is one thing in a lane.
type Box = diagram.Box

// Message is a message between the owners of two lanes.
type Message = diagram.Message

// The styles of a box.
const (
	Pending = diagram.Pending
	Held    = diagram.Held
	Gone    = diagram.Gone
	Divider = diagram.Divider
)

// Paint says how the store is drawn. Only a page that is being made and make trace-N call paint: after each
// move of a script, and at each Move, Show, Turn and Look, which the trace leaves out in a script. It runs in the
// goroutine that gets there, so it must not wait for a lock or change the store.
func (s *Story) Paint(paint func(*Picture)) {
	if os.Getenv(storyrun.PicturesVariable) == "" {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.painters = append(s.painters, paint)
}

// Look takes a picture now; see Paint.
func (s *Story) Look() {
	if !s.looksAfterMoves() {
		s.takePicture()
	}
}

// looksAfterMoves reports whether the pictures within a move are left out. One move of a script may have
// thousands of turns.
func (s *Story) looksAfterMoves() bool {
	return s.run.Script != "" && os.Getenv(storyrun.PicturesVariable) == storyrun.AfterMoves
}

func (s *Story) takePicture() {
	s.mu.Lock()
	painters := slices.Clone(s.painters)
	s.mu.Unlock()
	if len(painters) == 0 {
		return
	}

	var picture Picture
	for _, paint := range painters {
		paint(&picture)
	}
	s.add(storyrun.Event{Kind: storyrun.Picture, State: &picture})
}

// direct passes a script's line about its picture on to the program that draws it.
func (s *Story) direct(direction storyrun.Event) {
	if os.Getenv(storyrun.PicturesVariable) != "" && !s.looksAfterMoves() {
		s.add(direction)
	}
}

// Peek returns a private field for a picture, as in Peek[int](store, "queue.bytes"). It takes no lock.
func Peek[T any](owner any, path string) T { return unexported.Value[T](owner, path) }
