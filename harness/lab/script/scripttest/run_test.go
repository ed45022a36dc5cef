package scripttest

import (
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster05"
	"zeyrho/harness/util/testdir"
	"zeyrho/steps/05-replication/node"
)

const conversation = `# Two nodes
# meet.

cluster nodes=2
----
n1: leads
n2: follows

# One asks.

deliver n1 n2
----
n2 → n1: yes
n2 → n1: but
`

func TestPlayShowsTheFirstLineThatDiffers(t *testing.T) {
	begins := `
“02 they meet”

  Two nodes
  meet.
    ✓ cluster nodes=2

  One asks.
    ✗ deliver n1 n2
        n2 → n1: yes
`
	for _, c := range []struct {
		came string
		err  error
		line string
	}{
		{"n2 → n1: yes\nn2 → n1: and\n", nil, "n2 → n1: and"},
		{"n2 → n1: yes\n", nil, "(nothing more)"},
		{"n2 → n1: yes\n", errors.New("panic: no node"), "(nothing more)\n  and then:  panic: no node"},
	} {
		assert.Equal(t, begins+`
  expected:  n2 → n1: but
  got:       `+c.line+`

  Full transcript: testdata/02_they_meet.txt:11
`, Play(conversation, "testdata/02_they_meet.txt:11", "n2 → n1: yes\nn2 → n1: but\n", c.came, c.err))
	}
}

func TestAScriptMayBeSavedAsEditorsSaveIt(t *testing.T) {
	dir := t.TempDir()
	text := "\ufeff# Nobody.\r\n\r\ncluster\r\n----\r\nhello\r\n \r\n"
	path := filepath.Join(dir, "saved.txt")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))

	greeted := 0
	greet := func(s script.Line, _ *script.Member) error {
		greeted++
		s.Say("hello")
		return nil
	}
	Run(t, dir, func(script.Line) *script.World {
		return script.New(1, script.Recipe{Verbs: map[string]func(script.Line, *script.Member) error{"cluster": greet}})
	})
	assert.Equal(t, 1, greeted)

	assert.Equal(t, text, testdir.Text(t, path), "the file is left as it was")
}

// make step-N offers -rewrite only if no line says "and then".
func TestAScriptThatDiffersSaysWhetherItGetsToItsEnd(t *testing.T) {
	const variable = "ZEYRHO_FAILING_SCRIPTS"
	if dir := os.Getenv(variable); dir != "" {
		Run(t, dir, cluster05.Begin)
		return
	}
	for next, breaksOff := range map[string]bool{"status": false, "deliver n2 n3": true} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "mine.txt"), []byte("cluster\n----\nwrong\n\n"+next+"\n----\n"), 0o644))
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), variable+"="+dir)
		out, err := cmd.CombinedOutput()
		assert.Error(t, err)
		assert.Regexp(t, `(?s)✗ cluster.*expected: +wrong`, string(out))
		assert.Equal(t, breaksOff, strings.Contains(string(out), "and then:  deliver: there is no such message"), "%s", out)
	}
}

func TestRewritingRepairsARecording(t *testing.T) {
	was := flag.Lookup("rewrite").Value.String()
	require.NoError(t, flag.Set("rewrite", "true"))
	defer func() { require.NoError(t, flag.Set("rewrite", was)) }()

	dir := t.TempDir()
	path := filepath.Join(dir, "mine.txt")
	require.NoError(t, os.WriteFile(path, []byte("cluster\n----\nwrong\n"), 0o644))
	Run(t, dir, cluster05.Begin)
	assert.NotContains(t, testdir.Text(t, path), "wrong")

	require.NoError(t, flag.Set("rewrite", "false"))
	Run(t, dir, cluster05.Begin)
}

func TestNodesThatTalkForEverAreAPanicAndAPanicEndsAScript(t *testing.T) {
	w := script.New(1, script.Recipe{Verbs: map[string]func(script.Line, *script.Member) error{
		"talk": func(s script.Line, _ *script.Member) error {
			s.Say("hello")
			s.InFlight = make([]node.Message, 20000)
			for i := range s.InFlight {
				s.InFlight[i].To = 1
			}
			s.Stabilize()
			return nil
		},
	}})
	came, err := do(w, script.Line{Words: []string{"talk"}})
	assert.ErrorContains(t, err, "endless loop")
	assert.Regexp(t, "^hello\n", came)
}

func TestAScriptWithoutAClusterIsToldHowToBegin(t *testing.T) {
	_, err := do(nil, script.Line{Words: []string{"status"}})
	assert.ErrorIs(t, err, script.ErrNoCluster)
}
