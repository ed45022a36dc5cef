package host

import (
	"fmt"
	"log/slog"
	"time"

	"golang.org/x/sys/unix"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/origin"
	"zeyrho/steps/support/place"
)

// directory opens the data directory that -dir names, or else the node's default one, and logs any warnings about it.
func (s Step) directory(f *Flags, log *slog.Logger) (*disk.Dir, error) {
	note := ""
	if f.Dir == "" {
		f.Dir, note = place.Default(s.Name, "-"+f.ID.String())
	}
	d, err := disk.OpenDir(f.Dir)
	if err != nil {
		return nil, fmt.Errorf("-dir %s: %w", f.Dir, err)
	}
	for _, text := range []string{note, d.Warning()} {
		if text != "" {
			log.Warn(text)
		}
	}
	return d, nil
}

// dir is a node's directory, with two more methods that package node calls: Free, for the space that
// is left, and Restores, which says whether the directory was restored from a backup.
type dir struct {
	*disk.Dir
	origin *origin.Origin
	free   int64
	asked  time.Time
}

// Restores is origin.Origin.Restores.
func (d *dir) Restores() (count uint64, firstStart bool) { return d.origin.Restores() }

// Free returns roughly how many bytes can still be written.
func (d *dir) Free() int64 {
	if time.Since(d.asked) > 10*time.Millisecond { // cache the answer: system calls on every iteration of the event loop would cost 1 % of the CPU time
		d.asked = time.Now()
		d.free = freeBytes(d.String())
	}
	return d.free
}

// freeBytes returns how large a new file in the directory at path can become. If the operating system cannot
// tell, freeBytes returns a huge number.
func freeBytes(path string) int64 {
	const plenty = 1 << 62

	var s unix.Statfs_t
	if err := unix.Statfs(path, &s); err != nil {
		return plenty
	}
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_FSIZE, &limit); err != nil {
		return plenty
	}

	available := availableBytes(&s)
	return int64(min(available, uint64(limit.Cur), plenty)) //nolint:unconvert // the types differ between systems
}
