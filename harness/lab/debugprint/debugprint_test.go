package debugprint

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

const noisy = `package p

import (
	"fmt"
	"log"
	"log/slog"
	"os"
	"runtime"
)

func Line() int {
	fmt.Print("no newline")
	println("panic: not really")
	fmt.Fprintln(os.Stderr, "stderr")
	os.Stdout.WriteString("stdout")
	log.Printf("log")
	slog.Info("slog")
	for range 1_000_000 {
		fmt.Println("flood")
	}
	print := func(n int) int { return n }
	_, _, line, _ := runtime.Caller(0)
	return print(line)
}
`

func TestPrintsGoToAFileAndTheProgramsOwnOutputStays(t *testing.T) {
	root := filepath.Join(t.TempDir(), "Bob's clone")
	require.NoError(t, os.CopyFS(root, fstest.MapFS{
		"go.mod":           {Data: []byte("module zeyrho\n\ngo 1.27\n")},
		"steps/01/p/p.go":  {Data: []byte(noisy)},
		"steps/01/main.go": {Data: []byte(`package main; import ("fmt"; "zeyrho/steps/01/p"); func main() { fmt.Print(p.Line()) }`)},
	}))
	t.Chdir(root)
	t.Setenv("GOWORK", "off")
	d, err := Divert(".", "test")
	require.NoError(t, err)
	defer d.End()
	assert.Empty(t, d.Note(), "nothing has run")

	said, err := exec.Command("go", "run", "./steps/01").CombinedOutput()
	require.NoError(t, err, "%s", said)
	assert.Equal(t, "22", string(said))
	assert.Regexp(t, `(?s)\.build/prints/test.*steps/01/p/p.go:12 and 6 more`, d.Note())
	files, _ := filepath.Glob(".build/prints/test/*.txt")
	require.Len(t, files, 1)
	assert.Regexp(t, `(?s)no newlinepanic: not really\nstderr\nstdout.* log\n.*slog\n(flood\n)+\n\(only the first \d+ prints are kept\)\n$`, testdir.Text(t, files[0]))
}

func TestNoneOfTheStepsOwnOutputIsTakenForAPrint(t *testing.T) {
	var d Diversion
	_, err := d.rewriteSteps("../../..", nil)
	require.NoError(t, err)
	assert.Empty(t, d.places, "remove these prints. If they are for users, add their file to isOwnOutput")
}
