package real

import (
	"bytes"
	"sync"
)

// keep is how much of a stream is remembered, in bytes.
const keep = 64 << 10

// output receives one stream of a process and keeps its last bytes.
type output struct {
	mu  sync.Mutex
	end []byte
}

// Write implements io.Writer.
func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.end = append(o.end, b...)
	o.end = o.end[max(0, len(o.end)-keep):]
	return len(b), nil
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
