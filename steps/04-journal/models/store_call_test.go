package models_test

import (
	"context"
	"testing/synctest"
)

// call is a request in progress, with its own goroutine that waits for the answer.
type call struct {
	numbered
	giveUp func()
	answer chan string
}

// start calls ask in a new goroutine, and returns once all goroutines are blocked.
func start(ctx context.Context, q numbered, ask func(context.Context) string) *call {
	ctx, cancel := context.WithCancel(ctx)
	c := &call{q, cancel, make(chan string, 1)}
	go func() { c.answer <- ask(ctx) }()
	synctest.Wait()
	return c
}

const noAnswer = "no answer yet"

// heard returns the answer that c has received, or noAnswer if there is none yet.
func (c *call) heard() string {
	select {
	case a := <-c.answer:
		return a
	default:
		return noAnswer
	}
}
