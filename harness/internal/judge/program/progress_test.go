package program

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestThePortIsDoubtedOnceAndOnlyIfTheCommandIsIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said []string
		p := New(Config{Tell: func(n Notice) { said = append(said, n.Text) }})
		waitAMinute := func(p *Program, look func() effort) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			p.warnWhileUnheard(ctx, 7, look)
		}
		began := time.Now()
		builds := func() effort { return effort{ran: time.Since(began)} }
		idles := func() effort { return effort{printed: "listening on 8080"} }

		waitAMinute(p, builds)
		waitAMinute(p.Hurried(), builds)
		assert.Equal(t, []string{Unheard + "7 yet. " + stillAtWork}, said)

		said, p.startTime = nil, time.Second
		waitAMinute(p, idles)
		assert.Empty(t, said, "it has listened before")

		p.startTime = 0
		waitAMinute(p, idles)
		assert.Equal(t, []string{Unheard + "7 yet. " + wrongPort}, said)
	})
}

func TestOnlyAnIdleCommandThatListensElsewhereIsGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said string
		givesUp := func(look func() effort) bool {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			return New(Config{Tell: func(n Notice) { said = n.Text }}).warnWhileUnheard(ctx, 7, look)
		}
		const addr = "127.0.0.1:5000"
		began := time.Now()
		assert.True(t, givesUp(func() effort { return effort{elsewhere: addr} }))
		assert.Equal(t, 20*time.Second, time.Since(began))
		assert.Contains(t, said, addr)

		assert.False(t, givesUp(func() effort { return effort{ran: time.Since(began), elsewhere: addr} }), "a build tool at work")
		assert.False(t, givesUp(func() effort { return effort{} }), "it may be waiting for a build daemon")
	})
}
