package ledger

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/steps/01-map/kv"
)

// newLedger returns a ledger, and all that it has said.
func newLedger() (*Ledger, *[]string) {
	var said []string
	note := func(format string, args ...any) { said = append(said, fmt.Sprintf(format, args...)) }
	return New(note, note), &said
}

func put(l *Ledger, client, value string) *Request {
	return l.Write(client, kv.Put("k", []byte(value)))
}

func read(l *Ledger, value string) {
	l.Found(l.Read("Carol", "k"), kv.Item{Value: []byte(value), Version: 9}, nil)
}

func TestAWriteExcusesAReadOnlyIfSomeAttemptWasNotRefused(t *testing.T) {
	refused := errors.New("not the leader")
	for _, c := range []struct {
		answers []error
		isHurt  bool
	}{
		{[]error{refused}, true},
		{[]error{refused, refused}, true},
		{[]error{kv.ErrUnknown}, false},
		{[]error{kv.ErrUnknown, refused}, false},
		{[]error{refused, kv.ErrUnknown}, false},
	} {
		l, said := newLedger()
		r := put(l, "Alice", "a")
		for i, err := range c.answers {
			if i > 0 {
				l.Retry(r)
			}
			l.Wrote(r, kv.Result{}, err)
		}
		read(l, "a")
		assert.Equal(t, c.isHurt, len(*said) > 0, c.answers)
	}
}

func TestARefusalIsHarmIfTheWriteHasBeenRead(t *testing.T) {
	l, said := newLedger()
	r := put(l, "Alice", "a")
	read(l, "a")
	l.Wrote(r, kv.Result{}, errors.New("not the leader"))
	read(l, "a")
	assert.Equal(t, []string{"Alice's “put k a” was refused, although an earlier answer showed that it took effect."}, *said)
}

func TestARetryThatIsAppliedAgainIsHarmOnceItShows(t *testing.T) {
	l, said := newLedger()
	first := put(l, "Alice", "a")
	l.Wrote(first, kv.Result{Status: kv.Done, Version: 2}, nil)
	l.Wrote(put(l, "Bob", "b"), kv.Result{Status: kv.Done, Version: 3}, nil)
	l.Retry(first)
	l.Wrote(first, kv.Result{Status: kv.Done, Version: 4}, nil)
	assert.Empty(t, *said)
	read(l, "a")
	assert.Equal(t, []string{`A stale read: Carol heard "a" for “get k”, although Bob heard ok for “put k b”.`}, *said)
}

func TestTheLedgerSaysOnceThatTooManyRequestsOverlap(t *testing.T) {
	l, said := newLedger()
	for i := range 30 {
		put(l, "Alice", fmt.Sprint(i))
	}
	read(l, "never written")
	read(l, "never written")
	assert.Equal(t, []string{"the sandbox may now miss violations on k: too many requests overlap"}, *said)
}
