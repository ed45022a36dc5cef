package mapped_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"text/tabwriter"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/mapped"
)

// The pages of exercises 2.1 and 2.4 show the output of this file's examples.

// nameOf returns the name of the first of this package's errors that err wraps.
func nameOf(err error) string {
	switch {
	case errors.Is(err, mapped.ErrDamaged):
		return "ErrDamaged"
	case errors.Is(err, mapped.ErrFull):
		return "ErrFull"
	case errors.Is(err, mapped.ErrClosed):
		return "ErrClosed"
	case errors.Is(err, mapped.ErrBusy) && errors.Is(err, context.DeadlineExceeded):
		return "an error that wraps ErrBusy and context.DeadlineExceeded"
	}
	return fmt.Sprint(err)
}

func Example_append() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "Size\tPublished\tbytes in the frame\treturns\tPublished afterwards")
	for _, published := range []uint64{0, 32, 40, 72} {
		m := newMemory(64, 8)
		m.published = published
		err := mapped.Append(m, make([]byte, 24)) // and a header of 8
		fmt.Fprintf(w, "%d\t%d\t32\t%s\t%d\n", m.Size(), published, nameOf(err), m.published)
	}
	// Output:
	// Size   Published   bytes in the frame   returns      Published afterwards
	// 64     0           32                   <nil>        32
	// 64     32          32                   <nil>        64
	// 64     40          32                   ErrFull      40
	// 64     72          32                   ErrDamaged   72
}

func Example_wait() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "after 50 ms\treturns")
	for _, event := range []string{"the holder lets go", "the context ends", "the store is closed"} {
		fmt.Fprintf(w, "%s\t%s\n", event, writeWhileLocked(event))
	}
	// Output:
	// after 50 ms           returns
	// the holder lets go    <nil>
	// the context ends      an error that wraps ErrBusy and context.DeadlineExceeded
	// the store is closed   ErrClosed
}

// writeWhileLocked starts a write while the file is locked, makes the event happen, and describes the write's result.
func writeWhileLocked(event string) string {
	const delay = 50 * time.Millisecond
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "some.kv")
	s, err := mapped.Open(path, mapped.MinSize)
	if err != nil {
		panic(err)
	}
	defer s.Close()
	holder, err := os.Open(path)
	if err != nil {
		panic(err)
	}
	defer holder.Close()
	if err := syscall.Flock(int(holder.Fd()), syscall.LOCK_EX); err != nil {
		panic(err)
	}

	ctx := context.Background()
	var isFree atomic.Bool
	switch event {
	case "the holder lets go":
		time.AfterFunc(delay, func() {
			isFree.Store(true)
			holder.Close()
		})
	case "the context ends":
		ctx = giveUpAfter(delay, context.DeadlineExceeded)
	default:
		time.AfterFunc(delay, func() { s.Close() })
	}
	_, err = s.Do(ctx, kv.Put("k", nil))
	if err == nil && !isFree.Load() {
		return "<nil>, while the holder still has the lock"
	}
	return nameOf(err)
}
