package bench

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"

	"zeyrho/harness/bench/clients"
)

// inMemory lists the file systems on which an fsync costs nothing and means nothing.
var inMemory = []string{"tmpfs", "ramfs"}

// files returns a new directory for files. The first call also finds out what kind of disk it is
// on.
func (b *bench) files() string {
	if b.scratch == "" {
		parent := got(filepath.Abs(cmp.Or(b.Dir, usualDir()))) // some programs start elsewhere
		b.scratch = got(os.MkdirTemp(parent, "zeyrho-bench-"))
		b.settings.FileSystem = fileSystem(b.scratch)
		if slices.Contains(inMemory, b.settings.FileSystem) {
			b.settings.FileSystem += " (in memory: an fsync does nothing)"
		}
		b.settings.SyncMS = trySync(b.scratch)
	}
	return got(os.MkdirTemp(b.scratch, ""))
}

// usualDir returns the temporary directory, or the cache directory if only the former is in memory.
func usualDir() string {
	cache, err := os.UserCacheDir()
	if err != nil || !slices.Contains(inMemory, fileSystem(os.TempDir())) || slices.Contains(inMemory, fileSystem(cache)) {
		return os.TempDir()
	}
	return cache
}

// trySync measures a bare append with its fsync.
func trySync(dir string) (ms float64) {
	f := got(os.Create(filepath.Join(dir, "try")))
	defer f.Close()
	try := func(context.Context, int, string) error { return appendSync(f, make([]byte, 100)) }
	return summary(got(clients.Take(context.Background(), []string{""}, try, 1, 300*time.Millisecond))).P50
}

// appendSync is the least that makes something durable.
func appendSync(f *os.File, b []byte) error {
	if _, err := f.Write(b); err != nil {
		return err
	}
	return f.Sync()
}
