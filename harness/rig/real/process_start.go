package real

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"syscall"
)

// explainStart says why the program at path could not be started. For a script whose interpreter is
// missing, the system's own error is “no such file”, which sends people looking for the script.
func explainStart(path string, err error) error {
	line, readable := firstLine(path)
	interpreter, script := strings.CutPrefix(line, "#!")
	switch {
	case !readable:
	case script && strings.HasSuffix(line, "\r"):
		return fmt.Errorf("the first line of %s ends in a carriage return, as on Windows; save the file with Unix line endings (LF)", path)
	case script:
		return fmt.Errorf("the first line of %s names %q, which cannot be started: %w", path, strings.TrimSpace(interpreter), cmp.Or(errors.Unwrap(err), err))
	case errors.Is(err, syscall.ENOEXEC):
		return fmt.Errorf("%s is not a program for this machine; if it is a script, its first line must name an interpreter, such as #!/bin/sh", path)
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%s needs a loader that this machine does not have; build it here", path)
	}
	return err
}

// firstLine returns the beginning of a file, up to the first newline.
func firstLine(path string) (line string, ok bool) {
	f, err := os.Open(path)
	if err != nil {
		return "", false
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, 256))
	line, _, _ = strings.Cut(string(head), "\n")
	return line, err == nil
}
