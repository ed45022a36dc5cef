// Package progress answers: how far has a long job got?
package progress

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"
)

// Bar shows how far a long job has got, with a ticking clock. It writes to standard error, and
// only if that is a terminal.
type Bar struct {
	start time.Time
	total int
	shown bool

	mu   sync.Mutex
	done int
	what string // "" when there is nothing to show
}

// New returns a bar for a job of so many parts. It shows nothing yet.
func New(total int) *Bar {
	p := &Bar{start: time.Now(), total: total, shown: term.IsTerminal(int(os.Stderr.Fd()))}
	if p.shown {
		go func() {
			for range time.Tick(time.Second) {
				p.draw()
			}
		}()
	}
	return p
}

// Shown reports whether anybody can see the bar.
func (p *Bar) Shown() bool { return p.shown }

// Narrate is for a pipe, in which the bar is not shown. At each tick, it writes a line to w that says how far the
// job has got. It returns when ctx ends.
func (p *Bar) Narrate(ctx context.Context, w io.Writer, ticks <-chan time.Time) {
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-ticks:
			p.mu.Lock()
			if p.what != "" {
				fmt.Fprintf(w, "… %d of %d after %.0f s: %s\n", p.done, p.total, now.Sub(p.start).Seconds(), p.what)
			}
			p.mu.Unlock()
		}
	}
}

// SetTotal sets the number of parts in the job, if that was not known at first.
func (p *Bar) SetTotal(total int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.total = total
}

// Show displays how many parts are done and what is going on.
func (p *Bar) Show(done int, what string) {
	p.mu.Lock()
	p.done, p.what = done, what
	p.mu.Unlock()
	p.draw()
}

func (p *Bar) draw() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.shown || p.what == "" {
		return
	}
	const width = 20
	full := p.done * width / max(p.total, 1)
	bar := strings.Repeat("█", full) + strings.Repeat("░", width-full)
	line := fmt.Sprintf("%s %d/%d  %2.0fs  %s", bar, p.done, p.total, time.Since(p.start).Seconds(), p.what)
	columns, _, _ := term.GetSize(int(os.Stderr.Fd()))
	fmt.Fprint(os.Stderr, "\r\x1b[K", fit(line, columns))
}

// fit shortens a line so that it does not wrap, since only its last row could then be erased. The
// last column stays free: some terminals wrap as soon as it is filled. 0 columns means unknown.
func fit(line string, columns int) string {
	runes := []rune(line)
	if columns < 2 || len(runes) < columns {
		return line
	}
	return string(runes[:columns-2]) + "…"
}

// Above prints a permanent line and redraws the bar below it.
func (p *Bar) Above(w io.Writer, line string) {
	p.mu.Lock()
	p.erase()
	fmt.Fprintln(w, line)
	p.mu.Unlock()
	p.draw()
}

func (p *Bar) erase() {
	if p.shown && p.what != "" {
		fmt.Fprint(os.Stderr, "\r\x1b[K")
	}
}

// Clear removes the bar.
func (p *Bar) Clear() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.erase()
	p.what = ""
}
