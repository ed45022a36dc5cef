package lab

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/support/shell"
)

// Writer is one of the clients of "load".
type Writer interface {
	kv.Store
	Close()
}

// load is a set of clients that write in the background, each to its own key. It is not safe for
// concurrent use.
type load struct {
	dial    func() (Writer, error)
	prefix  string             // prefix of every key
	stop    context.CancelFunc // nil unless the clients are writing
	writers sync.WaitGroup
	orders  int // the number of the last order that was written

	mu          sync.Mutex            // guards what follows
	has         map[string]kv.Version // each key's version, according to the latest answer
	lost        map[string]bool       // keys that have lost an acknowledged write
	total       int                   // number of acknowledged writes
	began, last time.Time             // when the load began, and when the last write was acknowledged
	gap         time.Duration         // the longest time without an acknowledgement
}

func (l *load) run(ctx context.Context, args []shell.Word, out io.Writer) error {
	word := append(args, shell.Word{})[0].Text
	if key, ok := orderKeys[word]; ok {
		return l.writeOrders(ctx, key, args[1:], out)
	}

	n, err := strconv.Atoi(cmp.Or(word, "8"))
	switch {
	case len(args) > 1:
		return shell.UsageError("load takes one argument")
	case l.stop == nil && word == "off":
		return shell.UsageError("no load is running")
	case l.stop == nil && (err != nil || n < 1 || n > 1000):
		return shell.UsageError(fmt.Sprintf("%q is not a number from 1 to 1000, or off", word))
	case l.stop == nil:
		return l.begin(n, out)
	case word != "" && word != "off":
		return shell.UsageError(`a load is already running; "load off" stops it`)
	}
	l.mu.Lock()
	fmt.Fprintf(out, "%d writes were acknowledged in %.1f s; the longest gap was %.2f s\n",
		l.total, time.Since(l.began).Seconds(), max(l.gap, time.Since(l.last)).Seconds())
	l.mu.Unlock()
	if word == "" {
		return nil
	}
	l.stop()
	l.writers.Wait()
	l.stop = nil
	return l.check(ctx, out)
}

func (l *load) begin(n int, out io.Writer) error {
	ctx, stop := context.WithCancel(context.Background())
	l.began, l.last, l.has, l.lost, l.total, l.gap = time.Now(), time.Now(), map[string]kv.Version{}, map[string]bool{}, 0, 0
	for i := range n {
		c, err := l.dial()
		if err != nil { // only the first can fail: all use the same address
			stop()
			return err
		}
		l.writers.Go(func() {
			defer c.Close()
			l.write(ctx, c, fmt.Sprintf("%sload-%d", l.prefix, i+1))
		})
	}
	l.stop = stop
	fmt.Fprintf(out, "%d clients are writing; \"load off\" stops them\n", n)
	return nil
}

// write writes one number after another, each on condition that the key is as this client left it.
// If the key is at a later version, an earlier write succeeded and its answer was lost.
func (l *load) write(ctx context.Context, c Writer, key string) {
	has := kv.Version(0)
	for n := 1; ctx.Err() == nil; n++ {
		r, err := c.Do(ctx, kv.Put(key, []byte(strconv.Itoa(n))).IfVersion(has))
		if err != nil {
			time.Sleep(50 * time.Millisecond) // do not hammer a node that refuses
			continue
		}
		has = r.Version
		l.mu.Lock()
		l.note(key, has)
		if r.Status == kv.Done {
			l.total++
			l.gap, l.last = max(l.gap, time.Since(l.last)), time.Now()
		}
		l.mu.Unlock()
	}
}

// note records a key's version. If the key had a later version before, a write has been lost.
func (l *load) note(key string, now kv.Version) {
	l.lost[key] = l.lost[key] || now < l.has[key]
	l.has[key] = now
}

// check reads all keys once more and says which have lost a write.
func (l *load) check(ctx context.Context, out io.Writer) error {
	c, err := l.dial()
	if err != nil {
		return err
	}
	defer c.Close()
	var lost []string
	for _, key := range slices.Sorted(maps.Keys(l.has)) {
		it, err := c.Get(ctx, key)
		if err != nil {
			return fmt.Errorf("cannot tell whether the writes are still there: %w", err)
		}
		if l.note(key, it.Version); l.lost[key] {
			lost = append(lost, key)
		}
	}
	if lost == nil {
		fmt.Fprintln(out, "no acknowledged write was lost")
		return nil
	}
	fmt.Fprintf(out, "LOST, an acknowledged write to %s\n", strings.Join(lost, ", "))
	return nil
}
