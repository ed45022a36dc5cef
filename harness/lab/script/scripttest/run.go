// Package scripttest checks conversations that are kept in files. Each command stands above a line
// of dashes, and its output below.
package scripttest

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/util/stacktrace"
	"zeyrho/steps/support/saved"
)

// Run runs the scripts in dir and in its folders, lesson and faults. A subtest has the name of its
// file alone, so the numbers of the faults go on from those of the lesson. begin creates the world that
// a script's "cluster" verb asks for. After a change, rewrite the answers with this command and read the diff:
//
//	go test ./steps/NN-name/package -run Conversations -rewrite
func Run(t *testing.T, dir string, begin func(script.Line) *script.World) {
	var paths []string
	for _, folder := range []string{".", "lesson", "faults"} {
		found, err := filepath.Glob(filepath.Join(dir, folder, "[^.]*.txt"))
		require.NoError(t, err)
		paths = append(paths, found...)
	}
	require.NotEmpty(t, paths, "there is no script in %s", dir)

	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) { runScript(t, path, begin) })
	}
}

// runScript runs one script. If an answer differs, it retells the script as a play up to there.
func runScript(t *testing.T, path string, begin func(script.Line) *script.World) {
	text, plain := plainCopy(t, path)
	retell := func(d *datadriven.TestData, came string, err error) string {
		at, _ := filepath.Abs(path + strings.TrimPrefix(d.Pos, plain))
		return Play(string(text), at, d.Expected, came, err)
	}

	p := &player{begin: begin}
	var differs *datadriven.TestData // the first command whose answer does
	var instead string
	datadriven.RunTest(t, plain, func(t *testing.T, d *datadriven.TestData) string {
		came, err := p.answer(d)
		if differs == nil && (err != nil || came != d.Expected && !d.Rewrite) {
			first := *d
			differs, instead = &first, came
		}
		if err != nil {
			t.Fatal(retell(differs, instead, fmt.Errorf("%s: %w", d.Cmd, err)))
		}
		if d.Rewrite {
			return came
		}
		return d.Expected // play on, to see whether -rewrite would get to the end
	})
	if differs != nil {
		t.Fatal(retell(differs, instead, nil))
	}
}

// player runs the commands of one script.
type player struct {
	begin func(script.Line) *script.World
	world *script.World
}

// answer runs the next command and returns its output.
func (p *player) answer(d *datadriven.TestData) (string, error) {
	line := script.Line{Words: []string{d.Cmd}, Input: d.Input}
	for _, arg := range d.CmdArgs {
		line.Words = append(line.Words, arg.String())
	}
	if d.Cmd == "cluster" {
		p.world = p.begin(line)
	}
	return do(p.world, line)
}

// plainCopy returns the text of a script without what its editor has added, and a file that holds
// this text, because package datadriven reads files itself. If the answers in that file get
// rewritten, so do those in the script.
func plainCopy(t *testing.T, path string) (text []byte, plain string) {
	text, err := saved.ReadFile(path)
	require.NoError(t, err)
	plain = filepath.Join(t.TempDir(), filepath.Base(path))
	require.NoError(t, os.WriteFile(plain, text, 0o644))

	t.Cleanup(func() {
		now, err := os.ReadFile(plain)
		require.NoError(t, err)
		if !bytes.Equal(now, text) {
			require.NoError(t, os.WriteFile(path, now, 0o644))
		}
	})
	return text, plain
}

// do runs a line and returns its output. An error means that the script cannot continue.
func do(w *script.World, line script.Line) (came string, err error) {
	if w == nil {
		return "(nothing)\n", script.ErrNoCluster
	}
	defer func() {
		if p := recover(); p != nil {
			came, err = w.Text.String(), fmt.Errorf("panic: %v %s", p, stacktrace.Source())
		}
	}()
	w.Text.Reset()
	err = w.Do(line)
	return cmp.Or(w.Text.String(), "(nothing)\n"), err
}

// Play retells a conversation up to the command whose answer differs, which is at FILE:LINE. It
// lists the commands that went right, then shows the first line that went wrong.
func Play(text, at, want, came string, err error) string {
	file, number, _ := strings.Cut(filepath.Base(at), ":")
	n, _ := strconv.Atoi(number)
	var b strings.Builder
	fmt.Fprintf(&b, "\n“%s”\n", strings.ReplaceAll(strings.TrimSuffix(file, ".txt"), "_", " "))
	answer, said := false, false
	for i, line := range strings.Split(text, "\n")[:n] {
		comment, says := strings.CutPrefix(line, "# ")
		switch {
		case line == "" || line == "----":
			answer = line != ""
		case answer:
		case says:
			if !said {
				fmt.Fprintln(&b)
			}
			fmt.Fprintln(&b, "  "+comment)
		case i == n-1:
			fmt.Fprintln(&b, "    ✗ "+line)
		default:
			fmt.Fprintln(&b, "    ✓ "+line)
		}
		said = says
	}
	wants, comes := append(split(want), "(nothing more)"), append(split(came), "(nothing more)")
	same := 0
	for ; same < min(len(wants), len(comes))-1 && wants[same] == comes[same]; same++ {
		fmt.Fprintln(&b, "        "+wants[same])
	}
	fmt.Fprintf(&b, "\n  expected:  %s\n  got:       %s\n", wants[same], comes[same])
	if err != nil {
		fmt.Fprintf(&b, "  and then:  %v\n", err)
	}
	fmt.Fprintf(&b, "\n  Full transcript: %s\n", at)
	return b.String()
}

func split(text string) []string { return strings.Split(strings.TrimRight(text, "\n"), "\n") }
