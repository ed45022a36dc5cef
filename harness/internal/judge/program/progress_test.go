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
