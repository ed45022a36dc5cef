package cmdline

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"

	"golang.org/x/sys/unix"

	"zeyrho/harness/util/textfile"
)

// Output returns where a file or folder that the harness makes belongs: in .build or, if the user
// may not write there, in the user's cache directory.
func Output(name string) string {
	if !mayReplace(name) {
		if cache, err := os.UserCacheDir(); err == nil {
			return filepath.Join(cache, "zeyrho", "output", name)
		}
	}
	return filepath.Join(".build", name)
}

// mayReplace reports whether the user may write .build/name and what the harness has put there
// before. A run as root leaves files that nobody else may replace.
func mayReplace(name string) bool {
	if _, err := os.Stat(".build"); errors.Is(err, fs.ErrNotExist) {
		return unix.Access(".", unix.W_OK) == nil
	}
	paths := []string{".build"}
	for _, below := range []string{"", "*", "*/*"} { // anything deeper belongs to a reader's store
		found, _ := filepath.Glob(filepath.Join(".build", name, below)) // the pattern is valid
		paths = append(paths, found...)
	}
	return !slices.ContainsFunc(paths, func(path string) bool {
		err := unix.Access(path, unix.W_OK)
		return err != nil && !errors.Is(err, fs.ErrNotExist)
	})
}

// WriteAndAnnounce fills a file and says so.
func WriteAndAnnounce(name string, fill func(io.Writer) error) error {
	err := WriteTo(name, fill)
	if err == nil {
		fmt.Println("Written:", name)
	}
	return err
}

// WriteTo creates a file and its directory, but only once fill has produced the whole content.
func WriteTo(name string, fill func(io.Writer) error) error {
	var text bytes.Buffer
	if err := fill(&text); err != nil {
		return err
	}
	return textfile.Write(name, text.String())
}

// Text returns the function that fills a file with text.
func Text(text string) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	}
}

// Browse opens a file in the system's browser.
func Browse(ctx context.Context, file string) error {
	program := map[string]string{"darwin": "open", "linux": "xdg-open"}[runtime.GOOS]
	if err := exec.CommandContext(ctx, program, file).Run(); err != nil {
		return fmt.Errorf("-open: %w; open %s yourself", err, file)
	}
	return nil
}

// SameFile reports whether two paths lead to one file, which exists.
func SameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}
