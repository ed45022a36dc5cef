package main

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/sys/overlay"
	"zeyrho/harness/internal/sys/testdir"
)

const (
	theSync   = "if !e.config.Lazy {"
	theApply  = "// Apply it."
	aliceAsks = "Alice: put seat Alice if absent"
)

// sandbox is the path of a program.
type sandbox string

// build builds the sandbox with edits to engine.go, which are pairs of an old and a new text.
func build(t *testing.T, edits ...string) sandbox {
	t.Helper()
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	engine := filepath.Join(root, "steps/04-journal/durable/engine.go")
	text := testdir.Text(t, engine)
	for i := 0; i < len(edits); i += 2 {
		require.Contains(t, text, edits[i])
		text = strings.Replace(text, edits[i], edits[i+1], 1)
	}
	dir := t.TempDir()
	list, err := overlay.Write(root, dir, "", map[string]string{engine: text})
	require.NoError(t, err)
	program := filepath.Join(dir, "sandbox")
	out, err := exec.CommandContext(t.Context(), "go", "build", "-overlay", list, "-o", program, ".").CombinedOutput()
	require.NoError(t, err, "%s", out)
	return sandbox(program)
}

// play types moves, and returns what the sandbox says and its exit status.
func (s sandbox) play(t *testing.T, moves ...string) (string, int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), string(s))
	cmd.Stdin = strings.NewReader(strings.Join(moves, "\n"))
	out, _ := cmd.CombinedOutput()
	return string(out), cmd.ProcessState.ExitCode()
}

// last returns what the sandbox says to the last of moves.
func (s sandbox) last(t *testing.T, moves ...string) string {
	t.Helper()
	out, _ := s.play(t, moves...)
	_, said, _ := strings.Cut(out[strings.LastIndex(out, "\n> ")+1:], "\n")
	return said
}

func TestOurStore(t *testing.T) {
	s := build(t)

	t.Run("answers after the sync, and those who came meanwhile share the next", func(t *testing.T) {
		assert.Equal(t, `  Alice hears ok
  the store asks for a sync
    map        | seat=Alice
    page cache | [seat=Bob if absent, A1=Carol]
    disk       | [config] [seat=Alice if absent]
`, s.last(t, aliceAsks, "Bob: put seat Bob if absent", "Carol: put A1 Carol", "sync"))
	})

	t.Run("says who waits in the queue", func(t *testing.T) {
		assert.Contains(t, s.last(t, aliceAsks), "  Alice waits\n")
		assert.Equal(t, "  Bob waits in the queue\n", s.last(t, aliceAsks, "Bob: put A1 Bob"))
	})

	t.Run("keeps the page cache through a kill, but not through a power failure after it", func(t *testing.T) {
		assert.Contains(t, s.last(t, aliceAsks, "kill", "start", "Bob: get seat"), `Bob hears "Alice"`)
		assert.Contains(t, s.last(t, aliceAsks, "kill", "power-loss", "start", "Bob: get seat"), "Bob hears not found")
	})

	t.Run("knows a client without her capital", func(t *testing.T) {
		assert.Contains(t, s.last(t, aliceAsks, "alice: get seat"), "Alice is still waiting")
	})

	t.Run("says once that too many requests overlap to be checked", func(t *testing.T) {
		var moves []string
		for i := range 12 {
			moves = append(moves, fmt.Sprintf("C%d: put seat %d", i, i))
		}
		out, _ := s.play(t, append(moves, "sync", "sync", "Bob: get seat")...)
		assert.Equal(t, 1, strings.Count(out, "may miss harm to seat"), out)
	})

	t.Run("takes back a move, but not a refused one", func(t *testing.T) {
		assert.Equal(t, s.last(t, aliceAsks, "sync"), s.last(t, aliceAsks, "power-loss", "fly", "undo", "sync"))
	})

	t.Run("refuses impossible moves, which fails a pipe", func(t *testing.T) {
		out, status := s.play(t, "undo", "sync", "start", "fly", "put k v", "Alice: put k", "Alice: get \x1b", aliceAsks, aliceAsks, "kill", "kill", "Bob: get seat")
		assert.Equal(t, 10, strings.Count(out, "\nerror: "), out)
		assert.NotContains(t, out, "crashes")
		assert.Equal(t, 1, status)
	})

	t.Run("hurts nobody, and says the same twice, whatever is typed", func(t *testing.T) {
		moves := randomMoves(1, 60)
		first, _ := s.play(t, moves...)
		second, _ := s.play(t, moves...)
		assert.Contains(t, first, "hears conflict")
		assert.NotContains(t, first, "✗")
		assert.Equal(t, first, second)
	})
}

func randomMoves(seed uint64, n int) (moves []string) {
	rng := rand.New(rand.NewPCG(seed, 0))
	for i := range n {
		client := []string{"Alice", "Bob", "Carol"}[rng.IntN(3)]
		put := fmt.Sprintf("%s: put seat %d", client, i%4)
		choices := []string{put, put + " if absent", put + " if absent", client + ": get seat", "sync", "sync", "sync", "kill\nstart", "power-loss\nstart"}
		moves = append(moves, choices[rng.IntN(len(choices))])
	}
	return moves
}

func TestWithoutTheSync(t *testing.T) {
	s := build(t, theSync, "if false {")

	t.Run("a kill hurts nobody", func(t *testing.T) {
		out, status := s.play(t, aliceAsks, "kill", "start", "Bob: put seat Bob if absent")
		assert.NotContains(t, out, "✗")
		assert.NotContains(t, out, "sync\n")
		assert.Zero(t, status)
	})

	t.Run("the loss shows at the start, and again when a client meets it", func(t *testing.T) {
		assert.Contains(t, s.last(t, aliceAsks, "power-loss", "start"), "✗ A write is lost: Alice heard ok for “put seat Alice”, but the store lacks it.\n")
		assert.Contains(t, s.last(t, aliceAsks, "power-loss", "start", "Bob: put seat Bob if absent"), "✗ Alice and Bob have both heard ok for seat.\n")
	})

	t.Run("after a loss, only a new loss is harm", func(t *testing.T) {
		sold := []string{aliceAsks, "power-loss", "start", "Bob: put seat Bob if absent", "Carol: get seat"}
		assert.NotContains(t, s.last(t, sold...), "✗")
		assert.Contains(t, s.last(t, append(sold, "power-loss", "start")...), "✗ A write is lost: Bob heard ok")
	})

	t.Run("overwriting a lost key is not harm, although its version repeats", func(t *testing.T) {
		out, _ := s.play(t, aliceAsks, "power-loss", "start", "Bob: put seat Bob", "Carol: get seat")
		assert.Equal(t, 1, strings.Count(out, "✗"), out)
	})
}

func TestAReadOfAnUnsyncedWriteIsHarmOnlyOnceTheWriteIsLost(t *testing.T) {
	s := build(t, theSync, "if false {", theApply, "defer e.Sync()")
	assert.Equal(t, "  Bob hears \"Alice\"\n", s.last(t, aliceAsks, "Bob: get seat"))
	assert.Contains(t, s.last(t, aliceAsks, "Bob: get seat", "power-loss", "start", "Bob: get seat"),
		`✗ Bob heard not found for “get seat”, although Bob heard "Alice" for “get seat”`)
}

func TestTheSandboxOutlivesAStoreThatPanicsDeadlocksOrLoops(t *testing.T) {
	s := build(t, theApply, `switch batch[0].Command.Key {
		case "panic":
			panic("boom")
		case "deadlock":
			e.mu.Lock()
		case "loop":
			for {
			}
		}`)
	assert.Regexp(t, `crashes the store in .*Commit, engine.go:\d+: panic: boom`, s.last(t, "Alice: put panic x", "sync"))
	assert.Regexp(t, `✗ Alice has no answer, .* waits for a lock .*Commit`, s.last(t, "Alice: put deadlock x", "sync"))
	out, _ := s.play(t, "Alice: put loop x", "sync", "undo", aliceAsks, "sync")
	assert.Regexp(t, `(?s)never ends: the store spins in [^\n]*Commit.*Alice hears ok`, out)
}
