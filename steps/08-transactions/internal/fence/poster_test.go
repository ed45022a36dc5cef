package fence_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/locked"
	"zeyrho/steps/08-transactions/internal/fence"
)

// poster is a store with a Guard in front of it. As in the story on the course's last page, it holds a theatre
// poster, in the keys hero and heroine.
type poster struct {
	kv.Store
	guard *fence.Guard

	// carryOut replaces the store's Do for the keys hero and heroine, so that a test can intercept those
	// writes. Other keys go straight to the store, because a solution may keep keys of its own.
	carryOut func(context.Context, kv.Command) (kv.Result, error)

	story strings.Builder // a transcript of the commands and answers, for failure messages
}

func newPoster() *poster {
	p := &poster{Store: locked.NewMap()}
	p.carryOut = p.Store.Do
	p.guard = fence.New(p)
	return p
}

func (p *poster) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	if c.Key == "hero" || c.Key == "heroine" {
		return p.carryOut(ctx, c)
	}
	return p.Store.Do(ctx, c)
}

// shows returns the value of a key, or "absent".
func (p *poster) shows(key string) string {
	it, err := p.Get(context.Background(), key)
	switch {
	case err != nil:
		return err.Error()
	case !it.Exists():
		return "absent"
	}
	return string(it.Value)
}

// stale is the outcome of a command that the guard refuses.
const stale = "ErrStale"

// send sends c through the guard, and ends the test unless its outcome is want. why is a sentence that explains that outcome.
func (p *poster) send(t *testing.T, token kv.Version, c kv.Command, want, why string) {
	t.Helper()
	before := p.shows(c.Key)
	got := outcome(p.guard.Do(t.Context(), token, c))
	fmt.Fprintf(&p.story, "  token %-4d %-28s %s\n", token, words(c), got)
	if got != want {
		t.Fatalf("The guard gets these commands, and you answer:\n%sThe last answer must be “%s”. %s", &p.story, want, why)
	}

	after := before
	if got == "done" && c.Op == kv.OpPut {
		after = string(c.Value)
	} else if got == "done" {
		after = "absent"
	}
	if now := p.shows(c.Key); now != after {
		t.Fatalf("The guard gets these commands, and you answer:\n%sAfter that answer %s must be %s, but it is %s.", &p.story, c.Key, after, now)
	}
}

func put(key, value string) kv.Command { return kv.Put(key, []byte(value)) }

// words formats a command in the shell's syntax. The only condition that the tests use is “if absent”.
func words(c kv.Command) string {
	line := "delete " + c.Key
	if c.Op == kv.OpPut {
		line = fmt.Sprintf("put %s %s", c.Key, c.Value)
	}
	if c.If.Checked {
		line += " if absent"
	}
	return line
}

// outcome summarises a result or an error in a word or two.
func outcome(r kv.Result, err error) string {
	switch {
	case errors.Is(err, fence.ErrStale):
		return stale
	case errors.Is(err, kv.ErrUnknown):
		return "kv.ErrUnknown"
	case errors.Is(err, kv.ErrOverloaded):
		return "kv.ErrOverloaded"
	case err != nil:
		return "error: " + err.Error()
	case r == kv.Result{}:
		return "no result and no error"
	}
	return r.Status.String()
}
