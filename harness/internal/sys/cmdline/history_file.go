package cmdline

import (
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"strings"

	"zeyrho/harness/history"
)

// largestHistory is the limit on a history file, in bytes. It is more than a million operations.
const largestHistory = 256 << 20

var errHistoryTooLarge = fmt.Errorf("a history may have at most %d MiB, unpacked; record a shorter run", largestHistory>>20)

// WriteHistory writes h to a file, as JSON lines.
func WriteHistory(file string, h history.History) error {
	return WriteTo(file, func(w io.Writer) error { return history.Write(w, h) })
}

// ReadHistory reads a history from a file, which may be packed with gzip.
func ReadHistory(file string) (h history.History, err error) {
	f, err := os.Open(file)
	if err != nil {
		return h, err
	}
	defer f.Close()
	if h, err = readWithinLimit(f); err != nil {
		return h, fmt.Errorf("%s: %w", file, err)
	}
	return h, nil
}

func readWithinLimit(f *os.File) (history.History, error) {
	info, err := f.Stat()
	if err != nil {
		return history.History{}, err
	}
	if info.Size() > largestHistory {
		return history.History{}, errHistoryTooLarge
	}
	in := io.Reader(f)
	if strings.HasSuffix(f.Name(), ".gz") { // a long history, kept for a chapter
		if in, err = gzip.NewReader(f); err != nil {
			return history.History{}, err
		}
	}
	return history.Read(&limited{in, largestHistory})
}

// limited is a reader that fails with errHistoryTooLarge once more than left bytes have been read.
// The size of a pipe or a packed file is not known in advance.
type limited struct {
	from io.Reader
	left int
}

func (l *limited) Read(p []byte) (int, error) {
	n, err := l.from.Read(p)
	l.left -= n
	if l.left < 0 {
		return n, errHistoryTooLarge
	}
	return n, err
}
