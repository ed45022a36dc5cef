// Package scripttest checks conversations that are kept in files. Each command stands above a line
// of dashes, and its output below.
package scripttest

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/util/stacktrace"
	"zeyrho/steps/01-map/saved"
)

// Run runs the scripts in dir. begin creates the world that a script's "cluster" verb asks for. A
// script is retold as a play up to the first answer that differs. After a change,
// rewrite the answers with this command and read the diff:
//
//	go test ./steps/NN-name/package -run Conversations -rewrite
//
// That also ends the script with the line "# format 2". A script without it may be an older
// recording, so it passes if it matches the first format, which leaves some answers out.
func Run(t *testing.T, dir string, begin func(script.Line) *script.World) {
	datadriven.Walk(t, dir, func(t *testing.T, path string) {
		text, plain := plainCopy(t, path)
		retell := func(d *datadriven.TestData, came string, err error) string {
			at, _ := filepath.Abs(path + strings.TrimPrefix(d.Pos, plain))
			return Play(string(text), at, d.Expected, came, err)
		}

		p, isRewritten := newPlayer(string(text), begin), false
		p.olderTies = needsOlderTies(t, string(text), begin)
		var differs *datadriven.TestData // the first command whose answer does
		var instead string
		datadriven.RunTest(t, plain, func(t *testing.T, d *datadriven.TestData) string {
			isRewritten = d.Rewrite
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
		if isRewritten {
			markFormat(t, plain)
		}
		if p.needsFirstFormat && !t.Failed() {
			fmt.Printf("note: %s matches only an older format, which hides some answers. Run it with -rewrite, and read the diff.\n", path)
		}
	})
}

// formatMark is the line by which a script says that it was recorded in today's format.
const formatMark = "# format 2"

func isMarked(text string) bool { return slices.Contains(strings.Split(text, "\n"), formatMark) }

// markFormat ends the script in a file with formatMark, unless it has that line.
func markFormat(t *testing.T, path string) {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	if !isMarked(string(text)) {
		marked := strings.TrimRight(string(text), "\n") + "\n\n" + formatMark + "\n"
		require.NoError(t, os.WriteFile(path, []byte(marked), 0o644))
	}
}

// player runs the commands of one script.
type player struct {
	begin            func(script.Line) *script.World
	world            *script.World
	inFirstFormat    bool // the script may have been recorded in the first format
	needsFirstFormat bool // some output so far differs between the formats
	olderTies        bool // see needsOlderTies
}

func newPlayer(text string, begin func(script.Line) *script.World) *player {
	return &player{begin: begin, inFirstFormat: !isMarked(text) && script.InFirstFormat(text)}
}

// answer runs the next command. The output is in the format that the script was recorded in or, if
// it is being rewritten, in today's.
func (p *player) answer(d *datadriven.TestData) (string, error) {
	line := script.Line{Words: []string{d.Cmd}, Input: d.Input}
	for _, arg := range d.CmdArgs {
		line.Words = append(line.Words, arg.String())
	}
	if p.olderTies && slices.Equal(line.Words, []string{"promote", "longest"}) {
		line.Words = append(line.Words, "ties=lowest")
	}
	if d.Cmd == "cluster" {
		p.world = p.begin(line)
	}
	came, err := do(p.world, line)
	if err != nil || !p.inFirstFormat || d.Rewrite {
		return came, err
	}
	older := cmp.Or(p.world.FirstFormat(), "(nothing)\n")
	p.needsFirstFormat = p.needsFirstFormat || older != came
	return older, nil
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
		case answer, line == formatMark:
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
	fmt.Fprintf(&b, "\n  expected:  %s\n  came:      %s\n", wants[same], comes[same])
	if err != nil {
		fmt.Fprintf(&b, "  and then:  %v\n", err)
	}
	fmt.Fprintf(&b, "\n  All of it: %s\n", at)
	return b.String()
}

func split(text string) []string { return strings.Split(strings.TrimRight(text, "\n"), "\n") }
