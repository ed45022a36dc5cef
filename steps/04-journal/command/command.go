// Package command parses the flags of step 04, and runs its server, its shell or both.
package command

import (
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/04-journal/store"
	"zeyrho/steps/support/dump"
	"zeyrho/steps/support/place"
	"zeyrho/steps/support/program"
	"zeyrho/steps/support/shell"
)

const usage = `usage: %[1]s [flags]
       %[1]s dump [-dir DIR]

A key-value store behind HTTP that logs every command to disk before it says
"done". Without flags, it starts a server and a shell that talks to it. To run
them in two terminals:

  %[1]s -serve -dir /tmp/mine
  %[1]s -connect http://127.0.0.1:7004

dump prints the journal in a directory, frame by frame. It changes nothing.

flags:
`

// Run runs the step with args and returns the exit status. name is the command that started the
// program, for the usage text.
func Run(name string, args []string) int {
	if len(args) > 0 && args[0] == "dump" {
		return show(args[1:])
	}
	var dir string
	var config store.Config
	usual, note := place.Default("04", "")
	p := program.Program{
		Name: "04-journal", Usage: fmt.Sprintf(usage, name), Listen: "127.0.0.1:7004", InFlight: 256,
		Flags: func(f *flag.FlagSet) {
			f.StringVar(&dir, "dir", usual, "keep the data in the directory `DIR`, creating it if necessary")
			addFlags(f, &config)
		},
		Open: func(log *slog.Logger) (program.Opened, error) {
			if dir != usual {
				note = ""
			}
			return open(dir, note, config, log)
		},
	}
	return p.Run(args)
}

func addFlags(f *flag.FlagSet, c *store.Config) {
	f.Var((*syncPolicy)(&c.SyncEvery), "sync", "`WHEN` to sync writes to the disk:\n"+
		"batch: before they are acknowledged; no acknowledged write is ever lost\n"+
		"100ms, or any other time: that long afterwards; a power failure may lose the last 100ms of writes\n"+
		"never: leave it to the operating system; a power failure may lose the last half minute or more\n"+
		"(kill -9 loses no writes, whatever WHEN is)")
	program.Positive(f, &c.Batch, "batch", 1000, "let at most `N` writes share a sync; 1 turns group commit off")
	program.Positive(f, &c.Queue.Bytes, "queue-bytes", 8<<20, "refuse new writes when `N` bytes are already waiting for the disk")
	program.Positive(f, &c.Queue.Wait, "queue-wait", time.Second, "refuse writes that have waited longer than `TIME` for the disk")
	program.Positive(f, &c.Sessions, "sessions", 0, "remember `N` sessions; this cannot be changed once the store exists (default 10000)")
	program.Positive(f, &c.SegmentSize, "segment", 64<<20, "start a new journal file after this many `BYTES`")
}

// syncPolicy is the value of the flag -sync: 0 for "batch", negative for "never", and otherwise the
// longest delay before a sync. See durable.StoreConfig.SyncEvery.
type syncPolicy time.Duration

func (p *syncPolicy) String() string {
	switch d := time.Duration(*p); {
	case d == 0:
		return "batch"
	case d < 0:
		return "never"
	default:
		return d.String()
	}
}

func (p *syncPolicy) Set(text string) error {
	switch text {
	case "batch":
		*p = 0
		return nil
	case "never":
		*p = -1
		return nil
	}
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 {
		return errors.New("it must be batch, never, or a time such as 100ms")
	}
	*p = syncPolicy(d)
	return nil
}

// open opens the store and logs what it found in the journal.
func open(dir, note string, config store.Config, log *slog.Logger) (program.Opened, error) {
	if inner := place.Below(dir, "n[0-9]*", "*.journal"); inner != "" {
		return program.Opened{}, fmt.Errorf("-dir %s: its folder %s holds a server's data, and a new store here would hide that. Open it with the step that wrote it, or choose another directory", dir, inner)
	}
	d, err := disk.OpenDir(dir)
	if err != nil {
		return program.Opened{}, fmt.Errorf("-dir %s: %w", dir, err)
	}
	s, err := store.Open(d, config)
	if err != nil {
		return program.Opened{}, fmt.Errorf("-dir %s: %w", dir, err)
	}
	log.Info("opened", "dir", d, "found", s.Found())
	if t := s.Found().Torn; t != nil && !shell.Interactive() { // an interactive shell reports it in its greeting
		log.Warn("truncated a torn write at the end of the journal", "file", t.File, "offset", t.At, "bytes", t.Bytes, "why", t.Why)
	}
	note = strings.TrimSpace(d.Warning() + "\n" + note)
	if note != "" {
		log.Info(note)
	}
	return program.Opened{
		Store:    s,
		Greeting: strings.TrimSpace(fmt.Sprintf("The data is in %s: %v.\n%s", d, s.Found(), note)),
		Status:   func() map[string]any { return status(s) },
		Ended:    s.Ended(),
		Close:    s.Close,
	}, nil
}

func status(s *durable.Store) map[string]any {
	figures := s.Stats()
	queued, bytes := s.Queued()
	return map[string]any{
		"keys": figures.Keys, "sessions": figures.Sessions,
		"last_version": figures.Last, "synced_version": figures.Synced, "syncs": figures.Syncs,
		"queued": queued, "queued_bytes": bytes,
	}
}

// show prints the journal in a directory.
func show(args []string) int {
	f := flag.NewFlagSet("04-journal dump", flag.ExitOnError)
	usual, _ := place.Default("04", "")
	dir := f.String("dir", usual, "the directory `DIR` that holds the journal")
	_ = f.Parse(args) // exits on an error
	if f.NArg() > 0 {
		fmt.Fprintf(os.Stderr, "04-journal dump: unexpected argument %q: this command takes only flags (see -h)\n", f.Arg(0))
		return 2
	}
	_, err := os.Stat(*dir) // check first, because OpenDir would create a missing directory
	var d *disk.Dir
	if err == nil {
		d, err = disk.OpenDir(*dir)
	}
	if err == nil {
		err = dump.Journal(os.Stdout, d, machine.Describe)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "04-journal dump: %s: %v\n", *dir, err)
		return 1
	}
	return 0
}
