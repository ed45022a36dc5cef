// Package progress shows the progress of a long job.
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

	"zeyrho/harness/util/lazyregexp"
	"zeyrho/harness/util/poll"
)

// Bar shows how far a long job has got, with a ticking clock. It writes to standard error, and
// only if that is a terminal.
type Bar struct {
	start time.Time
	total int
	shown bool

	mu      sync.Mutex
	done    int
	what    string    // "" when there is nothing to show
	printed time.Time // when the last permanent line was, or the start
}

// New returns a bar for a job of so many parts. It shows nothing yet.
func New(total int) *Bar {
	p := &Bar{start: time.Now(), printed: time.Now(), total: total, shown: term.IsTerminal(int(os.Stderr.Fd()))}
	if p.shown {
		go func() {
			for range time.Tick(time.Second) {
				p.update(func() {}) // only the clock has moved
			}
		}()
	}
	return p
}

// Shown reports whether anybody can see the bar.
func (p *Bar) Shown() bool { return p.shown }

// longestSilence is how long a person waits at a pipe before they wonder whether the job is still alive.
const longestSilence = 10 * time.Second

// Narrate is for a pipe, and does nothing if the bar is shown. Whenever Above has printed nothing for as long as
// longestSilence, it writes a line to w that says how far the job has got, until stop is called.
func (p *Bar) Narrate(w io.Writer) (stop func()) { return p.narrate(w, 1) }

// NarrateSparsely is like Narrate, but each silence is twice as long as the last, so that even a slow job
// takes few lines.
func (p *Bar) NarrateSparsely(w io.Writer) (stop func()) { return p.narrate(w, 2) }

func (p *Bar) narrate(w io.Writer, growth time.Duration) (stop func()) {
	silence := longestSilence
	ctx, cancel := context.WithCancel(context.Background())
	var narrator sync.WaitGroup
	narrator.Go(func() {
		for !p.shown && poll.Sleep(ctx, time.Second) {
			if p.breakSilence(w, silence) {
				silence *= growth
			}
		}
	})
	return func() {
		cancel()
		narrator.Wait()
	}
}

// breakSilence writes a line if there has been none for as long as silence, and reports whether it did.
func (p *Bar) breakSilence(w io.Writer, silence time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.what == "" || time.Since(p.printed) < silence {
		return false
	}
	count := ""
	if p.total > 0 {
		count = fmt.Sprintf("%d of %d ", p.done, p.total)
	}
	fmt.Fprintf(w, "… %safter %.0f s: %s\n", count, time.Since(p.start).Seconds(), p.what)
	p.printed = time.Now()
	return true
}

var narration = lazyregexp.New(`(?m)^… (\d+ of \d+ )?after \d+ s: .*\n`)

// WithoutNarration returns a program's output without the lines of Narrate, which depend on the machine's speed.
func WithoutNarration(output string) string { return narration().ReplaceAllString(output, "") }

// During narrates a job that has no parts and no bar, on standard error, until stop is called.
func During(what string) (stop func()) {
	now := time.Now()
	p := &Bar{start: now, printed: now, shown: term.IsTerminal(int(os.Stderr.Fd())), what: what}
	return p.Narrate(os.Stderr)
}

// SetTotal sets the number of parts in the job, if that was not known at first.
func (p *Bar) SetTotal(total int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.total = total
}

// Show displays how many parts are done and what is going on.
func (p *Bar) Show(done int, what string) { p.update(func() { p.done, p.what = done, what }) }

// Say displays what is going on, and leaves the count as it is.
func (p *Bar) Say(what string) { p.update(func() { p.what = what }) }

// Count displays how many parts are done, and leaves the text as it is.
func (p *Bar) Count(done int) {
	p.update(func() { p.done = max(p.done, done) }) // two parts may end at once
}

// update calls change with mu held, and redraws the bar.
func (p *Bar) update(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
	if !p.shown || p.what == "" {
		return
	}
	const width = 20
	full := p.done * width / max(p.total, 1)
	bar := strings.Repeat("█", full) + strings.Repeat("░", width-full)
	line := fmt.Sprintf("%s %d/%d  %2.0fs  %s", bar, p.done, p.total, time.Since(p.start).Seconds(), p.what)
	if p.total == 0 { // the job has no parts to count
		line = fmt.Sprintf("%2.0fs  %s", time.Since(p.start).Seconds(), p.what)
	}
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
	p.update(func() {
		p.erase()
		fmt.Fprintln(w, line)
		p.printed = time.Now()
	})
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
