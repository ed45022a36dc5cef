package program

import (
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
			_, stop := p.watchStart(7, look)
			defer stop()
			<-time.After(time.Minute)
		}
		began := time.Now()
		builds := func() effort { return effort{ran: time.Since(began)} }
		idles := func() effort { return effort{printed: "listening on 8080"} }

		waitAMinute(p, builds)
		waitAMinute(p.Hurried(), builds)
		assert.Equal(t, []string{unheard + "7 yet. " + stillAtWork}, said)

		said, p.startTime = nil, time.Second
		waitAMinute(p, idles)
		assert.Empty(t, said, "it has listened before")

		p.startTime = 0
		waitAMinute(p, idles)
		assert.Equal(t, []string{unheard + "7 yet. " + wrongPort}, said)
	})
}

func TestOnlyAnIdleCommandWithNothingToWaitForIsStalled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stalls := func(look func() effort) bool {
			stalled, stop := New(Config{}).watchStart(7, look)
			defer stop()
			<-time.After(16 * time.Second)
			return stalled() >= stallLimit
		}
		const addr = "127.0.0.1:5000"
		began := time.Now()
		assert.True(t, stalls(func() effort { return effort{} }))
		assert.True(t, stalls(func() effort { return effort{elsewhere: addr} }))

		assert.False(t, stalls(func() effort { return effort{ran: time.Since(began), elsewhere: addr} }), "it compiles")
		assert.False(t, stalls(func() effort { return effort{waited: time.Since(began)} }), "it is starved")
		assert.False(t, stalls(func() effort { return effort{printed: time.Now().String()} }), "it prints")
		assert.False(t, stalls(func() effort { return effort{mayAwaitOthers: true, elsewhere: addr} }), "its daemon works")
	})
}
