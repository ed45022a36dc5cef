package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"golang.org/x/sys/unix"
)

// checkCacheDir returns an error if the harness cannot keep its programs in the user's cache directory.
func checkCacheDir(step string) error {
	if runtime.GOOS == "darwin" { // there, no variable moves that directory
		return nil
	}
	cache, err := os.UserCacheDir()
	dir := filepath.Join(cache, "zeyrho")
	if err == nil {
		err = os.MkdirAll(dir, 0o755)
	}
	if err == nil {
		err = unix.Access(dir, unix.W_OK)
	}
	if err != nil {
		return fmt.Errorf("cannot write to the cache directory %s: %w\nTo use another: XDG_CACHE_HOME=/tmp/my-cache make step-%s",
			dir, err, strings.TrimPrefix(step, "0"))
	}
	return nil
}

// useOwnTempDir points TMPDIR at a new directory, because interrupted tests leave their files behind.
//
// The name is not random: go test reuses a result only if TMPDIR has the same value as before.
func useOwnTempDir(step string) (remove func(), err error) {
	for n := 1; ; n++ {
		dir := filepath.Join(os.TempDir(), fmt.Sprintf("zeyrho-step-%s-%d-%d", step, os.Getuid(), n))
		err := os.Mkdir(dir, 0o700)
		if errors.Is(err, fs.ErrExist) { // it belongs to another run
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("create a temporary directory: %w", err)
		}
		return func() { os.RemoveAll(dir) }, os.Setenv("TMPDIR", dir)
	}
}
