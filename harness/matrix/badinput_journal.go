//go:build !nohttp

package matrix

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/describe"
)

// badJournals starts step 04 with flags and directories that it must refuse. Then it restarts the
// server on the good directory, which now holds a file that is none of its business.
func badJournals(r *rig.Run) {
	s := r.TheServer()
	notes := filepath.Join(s.Dir, "notes.txt")
	r.Must(os.WriteFile(notes, []byte("buy milk"), 0o644))
	badStoreFlags(r)
	badDirectories(r)
	damagedJournals(r)
	r.KillAndRestart()
	b, err := os.ReadFile(notes)
	r.ExpectResult("refusal", err, err == nil && string(b) == "buy milk", "somebody else's file in the store's directory is left alone: %q%s", b, describe.ErrorSuffix(err))
}

// badStoreFlags tries invalid values for the flags of step 04.
func badStoreFlags(r *rig.Run) {
	refusesFlags(r, [][3]string{ // name, value, and a word that the answer must contain
		{"-queue-bytes", "-1", "-queue-bytes"},
		{"-queue-wait", "-1s", "-queue-wait"},
		{"-sessions", "-1", "-sessions"},
		{"-segment", "-1", "-segment"},
		{"-sync", "sometimes", "batch"},
		{"-sync", "-1s", "batch"},
		{"-batch", "0", "-batch"},
	})
	refusesToStart(r, 2, "stray", "dump", "stray")
	refusesToStart(r, 1, "no such", "dump", "-dir", filepath.Join(r.Dir, "nowhere"))
}

// refusesFlags starts the step's program with one bad flag after another.
func refusesFlags(r *rig.Run, flags [][3]string) {
	for _, f := range flags {
		dir := filepath.Join(r.Dir, "flags"+f[0])
		refusesToStart(r, 2, f[2], "-serve", "-listen", "127.0.0.1:0", "-dir", dir, f[0], f[1])
	}
}

// badDirectories tries paths where no store can be. It also tries to change the number of sessions
// of an existing store.
func badDirectories(r *rig.Run) {
	s := r.TheServer()
	file := filepath.Join(r.Dir, "a-file")
	locked := filepath.Join(r.Dir, "read-only")
	r.Must(errors.Join(os.WriteFile(file, []byte("dear diary"), 0o644), os.Mkdir(locked, 0o555)))
	refusesToStart(r, 1, "is a file", args(s, "127.0.0.1:0", file)...)
	refusesToStart(r, 1, "not a directory", args(s, "127.0.0.1:0", filepath.Join(file, "below"))...)
	if os.Getuid() != 0 { // root is never refused
		refusesToStart(r, 1, "permission", args(s, "127.0.0.1:0", locked)...)
	}
	refusesToStart(r, 1, "sessions", append(args(s, "127.0.0.1:0", copyJournal(r, "another", nil)), "-sessions", "77")...)
}

// journal holds the files of a journal, by name.
type journal map[string][]byte

func readJournal(r *rig.Run, dir string) journal {
	paths, err := filepath.Glob(filepath.Join(dir, "*.journal"))
	r.Must(err)
	j := journal{}
	for _, p := range paths {
		j[filepath.Base(p)], err = os.ReadFile(p)
		r.Must(err)
	}
	return j
}

// name returns the name of the n-th file.
func (j journal) name(n int) string { return slices.Sorted(maps.Keys(j))[n] }

// copyJournal copies the server's journal into another directory, applying change if it is not nil.
// Nobody may write during the copy.
func copyJournal(r *rig.Run, name string, change func(journal)) (dir string) {
	j := readJournal(r, r.TheServer().Dir)
	if len(j) < 3 {
		r.Must(fmt.Errorf("the journal has %d files: too few for this test", len(j)))
	}
	if change != nil {
		change(j)
	}
	dir = filepath.Join(r.Dir, name)
	r.Must(os.MkdirAll(dir, 0o755))
	for name, b := range j {
		r.Must(os.WriteFile(filepath.Join(dir, name), b, 0o644))
	}
	return dir
}

// damagedJournals starts step 04 on journals that have been tampered with. It must say what is
// wrong and change nothing.
func damagedJournals(r *rig.Run) {
	stranger := otherJournal(r)
	for name, d := range map[string]struct {
		word   string
		change func(journal)
	}{
		"bit-flipped":   {"damaged", func(j journal) { j[j.name(0)][32+32+8] ^= 4 }},
		"other-version": {"another version", func(j journal) { newerFormat(j[j.name(0)]) }},
		"text":          {"does not begin", func(j journal) { j[j.name(0)] = []byte(strings.Repeat("dear diary\n", 20)) }},
		"cut-short":     {"header", func(j journal) { j[j.name(0)] = j[j.name(0)][:20] }},
		"cut":           {"damaged", func(j journal) { j[j.name(1)] = j[j.name(1)][:len(j[j.name(1)])-1] }},
		"gap":           {"damaged", func(j journal) { delete(j, j.name(1)) }},
		"no-beginning":  {"damaged", func(j journal) { delete(j, j.name(0)) }},
		"stranger":      {"different journals", func(j journal) { j[j.name(0)] = stranger }},
		"renamed": {"damaged", func(j journal) {
			last := j.name(len(j) - 1)
			j["00000000000000099999.journal"] = j[last]
			delete(j, last)
		}},
	} {
		dir := copyJournal(r, name, d.change)
		before := readJournal(r, dir)
		refusesToStart(r, 1, d.word, args(r.TheServer(), "127.0.0.1:0", dir)...)
		r.Expect("refusal", maps.EqualFunc(before, readJournal(r, dir), bytes.Equal), "the damaged journal (%s) is unchanged after the program refused it", name)
	}
}

// newerFormat makes a file claim that a later version of the program wrote it.
func newerFormat(file []byte) {
	binary.LittleEndian.PutUint32(file[8:], 2)
	binary.LittleEndian.PutUint32(file[28:], crc32.Checksum(file[:28], crc32.MakeTable(crc32.Castagnoli)))
}

// otherJournal returns the first file of another store's journal.
func otherJournal(r *rig.Run) []byte {
	other := startWithFlags(r, "another server", commandOf(r.TheServer()).flags...)
	other.Kill()
	j := readJournal(r, other.Dir)
	return j[j.name(0)]
}

// truncateOpenJournal truncates the last file of the journal while the server runs. The server must not
// acknowledge the next write, and it must exit. Then truncateOpenJournal restores the file and restarts the
// server.
func truncateOpenJournal(r *rig.Run) {
	s := r.TheServer()
	j := readJournal(r, s.Dir)
	name := j.name(len(j) - 1)
	path := filepath.Join(s.Dir, name)
	r.Must(os.Truncate(path, int64(len(j[name])/2)))
	status := putAtServer(r, "cut", "v")
	r.Expect("refusal", status != http.StatusNoContent, "the last file was cut short while the server ran, and the next put got the answer %d", status)
	if status != http.StatusNoContent {
		exit, err := r.AwaitExit(s.Process)
		r.ExpectResult("refusal", err, err == nil && exit.Code == 1, "after that the server %v%s", exit, describe.ErrorSuffix(err))
	}
	s.Kill()
	r.Must(os.WriteFile(path, j[name], 0o644))
	s.Start()
}

// tornInPipe cuts one byte off a copy of the journal and opens a shell on it, without a terminal.
// The shell must say on standard error that the end was cut off.
func tornInPipe(r *rig.Run) {
	dir := copyJournal(r, "torn", func(j journal) {
		last := j.name(len(j) - 1)
		j[last] = j[last][:len(j[last])-1]
	})
	refusesToStart(r, 0, "truncated a torn write", "-listen", "127.0.0.1:0", "-dir", dir)
}
