package cmdline

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"zeyrho/harness/rig/history"
	"zeyrho/steps/support/saved"
)

// largestHistory is the limit on a history file, in bytes. It is more than a million operations.
const largestHistory = 256 << 20

var errHistoryTooLarge = fmt.Errorf("the history is larger than %d MiB uncompressed; record a shorter run", largestHistory>>20)

// WriteHistory writes h to a file, as JSON lines.
func WriteHistory(file string, h history.History) error {
	return WriteTo(file, func(w io.Writer) error { return history.Write(w, h) })
}

// ReadHistory reads a history from a file, which may be packed with gzip.
func ReadHistory(file string) (history.History, error) { return readFile(file, history.Read) }

// ReadHeader is like ReadHistory, but reads only the first line.
func ReadHeader(file string) (history.Header, error) {
	const maxHeader = 1 << 20
	h, err := readFile(file, func(in io.Reader) (history.History, error) {
		line, err := bufio.NewReaderSize(saved.NewReader(in), maxHeader).ReadSlice('\n')
		if errors.Is(err, bufio.ErrBufferFull) {
			err = fmt.Errorf("the first line is not a valid header: it is longer than %d bytes", maxHeader)
		}
		if err != nil && err != io.EOF {
			return history.History{}, err
		}
		return history.Read(bytes.NewReader(line))
	})
	return h.Header, err
}

// readFile calls read with the unpacked content of a file.
func readFile(file string, read func(io.Reader) (history.History, error)) (h history.History, err error) {
	f, err := os.Open(file)
	if err != nil {
		return h, err
	}
	defer f.Close()
	in := io.Reader(f)
	info, err := f.Stat()
	switch {
	case err != nil:
	case info.Size() > largestHistory:
		err = errHistoryTooLarge
	case strings.HasSuffix(file, ".gz"): // a long history, kept for a chapter
		in, err = gzip.NewReader(f)
	}
	limited := &io.LimitedReader{R: in, N: largestHistory + 1} // the size of a pipe or a packed file is not known in advance
	if err == nil {
		h, err = read(limited)
	}
	if limited.N == 0 {
		err = errHistoryTooLarge
	}
	if err != nil {
		return h, fmt.Errorf("%s: %w", file, err)
	}
	return h, nil
}
