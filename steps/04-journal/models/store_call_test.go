package models_test

import (
	"context"
	"testing/synctest"
)

// call is a request that a goroutine of its own is waiting for.
type call struct {
	numbered
	giveUp func()
	answer chan string
}

// start calls ask in a new goroutine, and returns when everything has come to rest.
func start(ctx context.Context, q numbered, ask func(context.Context) string) *call {
	ctx, cancel := context.WithCancel(ctx)
	c := &call{q, cancel, make(chan string, 1)}
	go func() { c.answer <- ask(ctx) }()
	synctest.Wait()
	return c
}

const noAnswer = "no answer yet"

// heard takes the answer that c has got.
func (c *call) heard() string {
	select {
	case a := <-c.answer:
		return a
	default:
		return noAnswer
	}
}
