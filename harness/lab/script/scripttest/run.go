// Package scripttest checks conversations that are kept in files. Each command stands above a line
// of dashes, and its output below.
package scripttest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"zeyrho/harness/lab/script"
)

// Run runs the scripts in dir. begin creates the world that a script's "cluster" verb asks for. The
// first answer that differs ends the script, which is then retold as a play. After a change,
// rewrite the answers with this command and read the diff:
//
//	go test ./steps/NN-name/package -run Conversations -rewrite
func Run(t *testing.T, dir string, begin func(script.Line) *script.World) {
	datadriven.Walk(t, dir, func(t *testing.T, path string) {
		var w *script.World
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			line := script.Line{Words: []string{d.Cmd}, Input: d.Input}
			for _, arg := range d.CmdArgs {
				line.Words = append(line.Words, arg.String())
			}
			if d.Cmd == "cluster" {
				w = begin(line)
			}
			came, err := do(w, line)
			if err != nil || came != d.Expected && !d.Rewrite {
				text, bad := os.ReadFile(path)
				at, _ := filepath.Abs(d.Pos)
				t.Error(cmp.Or(bad, errors.New(Play(string(text), at, d.Expected, came, err))))
			}
			return came
		})
	})
}

var place = regexp.MustCompile(`steps/[^_\s]+\.go:\d+`) // a line of a stack trace, outside test files

// do runs a line and returns its output. An error means that the script cannot continue.
func do(w *script.World, line script.Line) (came string, err error) {
	defer func() {
		if p := recover(); p != nil {
			came, err = w.Text.String(), fmt.Errorf("panic: %v %s", p, place.FindString(string(debug.Stack())))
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
	fmt.Fprintf(&b, "\n  expected:  %s\n  came:      %s\n", wants[same], comes[same])
	if err != nil {
		fmt.Fprintf(&b, "  and then:  %v\n", err)
	}
	fmt.Fprintf(&b, "\n  All of it: %s\n", at)
	return b.String()
}

func split(text string) []string { return strings.Split(strings.TrimRight(text, "\n"), "\n") }
