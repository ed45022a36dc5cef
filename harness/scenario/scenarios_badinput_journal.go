package scenario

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

	"zeyrho/harness/real"
)

// badJournals starts step 04 with flags and directories that it must refuse. Then it restarts the
// server on the good directory, which now holds a file that is none of its business.
func (r *Run) badJournals() {
	s := r.theServer()
	notes := filepath.Join(s.dir, "notes.txt")
	r.must(os.WriteFile(notes, []byte("buy milk"), 0o644))
	r.badStoreFlags()
	r.badDirectories()
	r.damagedJournals()
	r.killAndRestart()
	b, err := os.ReadFile(notes)
	r.expect("refusal", err == nil && string(b) == "buy milk", "somebody else's file in the store's directory is left alone: %q%s", b, errSuffix(err))
}

// badStoreFlags tries invalid values for the flags of step 04.
func (r *Run) badStoreFlags() {
	r.refusesFlags([][3]string{ // name, value, and a word that the answer must contain
		{"-queue-bytes", "-1", "-queue-bytes"},
		{"-queue-wait", "-1s", "-queue-wait"},
		{"-sessions", "-1", "-sessions"},
		{"-segment", "-1", "-segment"},
		{"-sync", "sometimes", "batch"},
		{"-sync", "-1s", "batch"},
		{"-batch", "0", "-batch"},
	})
	r.refusesToStart(2, "stray", "dump", "stray")
	r.refusesToStart(1, "no such", "dump", "-dir", filepath.Join(r.dir, "nowhere"))
}

// refusesFlags starts the step's program with one bad flag after another.
func (r *Run) refusesFlags(flags [][3]string) {
	for _, f := range flags {
		dir := filepath.Join(r.dir, "flags"+f[0])
		r.refusesToStart(2, f[2], "-serve", "-listen", "127.0.0.1:0", "-dir", dir, f[0], f[1])
	}
}

// badDirectories tries paths where no store can be. It also tries to change the number of sessions
// of an existing store.
func (r *Run) badDirectories() {
	s := r.theServer()
	file := filepath.Join(r.dir, "a-file")
	locked := filepath.Join(r.dir, "read-only")
	r.must(errors.Join(os.WriteFile(file, []byte("dear diary"), 0o644), os.Mkdir(locked, 0o555)))
	r.refusesToStart(1, "is a file", s.args("127.0.0.1:0", file)...)
	r.refusesToStart(1, "not a directory", s.args("127.0.0.1:0", filepath.Join(file, "below"))...)
	if os.Getuid() != 0 { // root is never refused
		r.refusesToStart(1, "permission", s.args("127.0.0.1:0", locked)...)
	}
	r.refusesToStart(1, "sessions", append(s.args("127.0.0.1:0", r.copyJournal("another", nil)), "-sessions", "77")...)
}

// journal holds the files of a journal, by name.
type journal map[string][]byte

func (r *Run) readJournal(dir string) journal {
	paths, err := filepath.Glob(filepath.Join(dir, "*.journal"))
	r.must(err)
	j := journal{}
	for _, p := range paths {
		j[filepath.Base(p)], err = os.ReadFile(p)
		r.must(err)
	}
	return j
}

// name returns the name of the n-th file.
func (j journal) name(n int) string { return slices.Sorted(maps.Keys(j))[n] }

// copyJournal copies the server's journal into another directory, applying change if it is not nil.
// Nobody may write during the copy.
func (r *Run) copyJournal(name string, change func(journal)) (dir string) {
	j := r.readJournal(r.theServer().dir)
	if len(j) < 3 {
		r.must(fmt.Errorf("the journal has %d files: too few for this test", len(j)))
	}
	if change != nil {
		change(j)
	}
	dir = filepath.Join(r.dir, name)
	r.must(os.MkdirAll(dir, 0o755))
	for name, b := range j {
		r.must(os.WriteFile(filepath.Join(dir, name), b, 0o644))
	}
	return dir
}

// damagedJournals starts step 04 on journals that have been tampered with. It must say what is
// wrong and change nothing.
func (r *Run) damagedJournals() {
	stranger := r.otherJournal()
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
		"stranger":      {"another journal", func(j journal) { j[j.name(0)] = stranger }},
		"renamed": {"damaged", func(j journal) {
			last := j.name(len(j) - 1)
			j["00000000000000099999.journal"] = j[last]
			delete(j, last)
		}},
	} {
		dir := r.copyJournal(name, d.change)
		before := r.readJournal(dir)
		r.refusesToStart(1, d.word, r.theServer().args("127.0.0.1:0", dir)...)
		r.expect("refusal", maps.EqualFunc(before, r.readJournal(dir), bytes.Equal), "the damaged journal (%s) is unchanged after the program refused it", name)
	}
}

// newerFormat makes a file claim that a later version of the program wrote it.
func newerFormat(file []byte) {
	binary.LittleEndian.PutUint32(file[8:], 2)
	binary.LittleEndian.PutUint32(file[28:], crc32.Checksum(file[:28], crc32.MakeTable(crc32.Castagnoli)))
}

// otherJournal returns the first file of another store's journal.
func (r *Run) otherJournal() []byte {
	dir := filepath.Join(r.dir, "other-store")
	p := r.launch(real.Spec{Name: "another server", Path: r.program(), Args: r.theServer().args("127.0.0.1:0", dir)})
	_, err := p.Listening(r.ctx)
	r.must(err)
	p.Kill()
	j := r.readJournal(dir)
	return j[j.name(0)]
}

// truncateOpenJournal truncates the last file of the journal while the server runs. The server must not
// acknowledge the next write, and it must exit. Then truncateOpenJournal restores the file and restarts the
// server.
func (r *Run) truncateOpenJournal() {
	s := r.theServer()
	j := r.readJournal(s.dir)
	name := j.name(len(j) - 1)
	path := filepath.Join(s.dir, name)
	r.must(os.Truncate(path, int64(len(j[name])/2)))
	status := r.put("cut", "v")
	r.expect("refusal", status != http.StatusNoContent, "the last file was cut short while the server ran, and the next put got the answer %d", status)
	if status != http.StatusNoContent {
		exit, err := r.awaitExit(s.server)
		r.expect("refusal", err == nil && exit.Code == 1, "after that the server %v%s", exit, errSuffix(err))
	}
	s.kill()
	r.must(os.WriteFile(path, j[name], 0o644))
	s.restart()
}

// tornInPipe cuts one byte off a copy of the journal and opens a shell on it, without a terminal.
// The shell must say on standard error that the end was cut off.
func (r *Run) tornInPipe() {
	dir := r.copyJournal("torn", func(j journal) {
		last := j.name(len(j) - 1)
		j[last] = j[last][:len(j[last])-1]
	})
	r.expectStartRefused("refusal", 0, "cut off", "-listen", "127.0.0.1:0", "-dir", dir)
}
