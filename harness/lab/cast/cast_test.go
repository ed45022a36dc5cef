package cast_test

import (
	"context"
	"runtime"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/lab/cast"
	"zeyrho/harness/lab/story"
)

// after returns a request that is answered once work has returned.
func after(work func(), answer string) cast.Request {
	return cast.Request{Words: "work", Send: func(context.Context) (string, error) {
		work()
		return answer, nil
	}}
}

func TestABusyRequestIsNotTakenForABlockedOne(t *testing.T) {
	cast.Play(t, story.About{}, func(c *cast.Cast) {
		c.Ask("Alice", after(func() {
			for range 100 {
				runtime.Gosched()
			}
		}, "ok"))
		assert.Equal(c.T, "ok", c.Heard("Alice"))
	})
}

func TestAStoryGoesOnWhileARequestWaitsForAMutex(t *testing.T) {
	cast.Play(t, story.About{}, func(c *cast.Cast) {
		var mu sync.Mutex
		mu.Lock()
		c.Ask("Alice", after(mu.Lock, "ok"))
		assert.Equal(c.T, "no answer", c.Heard("Alice"))
		c.Then("unlock", mu.Unlock)
		assert.Equal(c.T, "ok", c.Heard("Alice"))
	})
}

func TestAClientHearsOnlyTheAnswerToItsLatestRequest(t *testing.T) {
	cast.Play(t, story.About{}, func(c *cast.Cast) {
		pause := c.NewPause()
		pause.Arm()
		c.Ask("Alice", after(pause.Here, "first"))
		c.Ask("Alice", after(pause.Here, "second"))
		c.Then("resume", pause.Resume)
		assert.Equal(c.T, "second", c.Heard("Alice"))
	})
}

func TestAStoryFindsALockOfAnyType(t *testing.T) {
	var plain struct {
		_  int
		mu sync.Mutex
	}
	var shared struct{ mu sync.RWMutex }
	pointer := struct{ mu *sync.Mutex }{new(sync.Mutex)}
	assert.Same(t, &plain.mu, cast.Locker(&plain))
	assert.Same(t, &shared.mu, cast.Locker(&shared))
	assert.Same(t, pointer.mu, cast.Locker(&pointer))
}
