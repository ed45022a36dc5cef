package real

import (
	"bytes"
	"sync"
)

// keep is how much of a stream is remembered, in bytes.
const keep = 64 << 10

// output receives one stream of a process and keeps its last bytes.
type output struct {
	prints func(line string) // see Spec.Prints

	mu   sync.Mutex
	end  []byte
	line []byte // the beginning of a line that has not ended yet

	diverted *queue // if not nil, it receives the stream instead
}

func (o *output) divert(to *queue) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.diverted = to
}

// longestLine is how many bytes of a line are passed on.
const longestLine = 4 << 10

// Write implements io.Writer.
func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.diverted != nil {
		return o.diverted.Write(b)
	}
	o.end = append(o.end, b...)
	o.end = o.end[max(0, len(o.end)-keep):]
	if o.prints != nil {
		o.split(b)
	}
	return len(b), nil
}

// split passes on the lines that b completes.
func (o *output) split(b []byte) {
	for part := range bytes.Lines(b) {
		text, ended := bytes.CutSuffix(part, []byte{'\n'})
		o.line = append(o.line, text[:min(len(text), longestLine-len(o.line))]...)
		if ended {
			o.prints(string(o.line))
			o.line = o.line[:0]
		}
	}
}

// flush passes on a last line that never ended.
func (o *output) flush() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.line) > 0 {
		o.split([]byte{'\n'})
	}
}

// String returns the end of what was written.
func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return string(o.end)
}

// most is the limit on unread output, in bytes. A shell's longest answer is a page of a scan: 4
// MiB, in which every byte may be escaped.
const most = 32 << 20

// queue holds the lines that have arrived but have not been read.
type queue struct {
	mu   sync.Mutex
	text []byte
	more chan struct{} // holds a token if a line has arrived since the last look
}

// Write implements io.Writer. If a program says too much, the excess is dropped.
func (q *queue) Write(b []byte) (int, error) {
	q.mu.Lock()
	if len(q.text) < most {
		q.text = append(q.text, b...)
	}
	q.mu.Unlock()
	if bytes.Contains(b, []byte{'\n'}) {
		select {
		case q.more <- struct{}{}:
		default:
		}
	}
	return len(b), nil
}

func (q *queue) pop() (string, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	line, rest, ended := bytes.Cut(q.text, []byte{'\n'})
	if !ended {
		return "", false
	}
	q.text = rest
	return string(line), true
}
