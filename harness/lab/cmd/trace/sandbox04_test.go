package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/overlay"
	"zeyrho/harness/util/testdir"
)

const (
	theSync   = "if !e.config.Lazy {"
	theApply  = "// Apply it."
	aliceAsks = "Alice: put seat Alice if absent"
)

// sandbox04 is a session that has been built, and has not begun.
type sandbox04 struct{ session }

// build builds the sandbox with edits to engine.go, which are pairs of an old and a new text.
func build(t *testing.T, edits ...string) sandbox04 {
	t.Helper()
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	engine := filepath.Join(root, "steps/04-journal/durable/engine.go")
	text := testdir.Text(t, engine)
	for i := 0; i < len(edits); i += 2 {
		require.Contains(t, text, edits[i])
		text = strings.Replace(text, edits[i], edits[i+1], 1)
	}
	list, err := overlay.Write(root, t.TempDir(), "", map[string]string{engine: text})
	require.NoError(t, err)
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -overlay="+list)
	return sandbox04{newSandbox(t, "04")}
}

// play types moves, and returns what the sandbox says and its exit status.
func (s sandbox04) play(t *testing.T, moves ...string) (string, int) {
	t.Helper()
	out := typeInto(t, &s.session, moves...)
	return out, s.status()
}

// last returns what the sandbox says to the last of moves.
func (s sandbox04) last(t *testing.T, moves ...string) string {
	t.Helper()
	out, _ := s.play(t, moves...)
	_, said, _ := strings.Cut(out[strings.LastIndex(out, "\n> ")+1:], "\n")
	return said
}

func TestTheSandboxOfStep04(t *testing.T) {
	s := build(t)

	t.Run("answers after the sync, and those who came meanwhile share the next", func(t *testing.T) {
		assert.Equal(t, `  Alice hears ok
  the store starts a sync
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

	t.Run("blames nobody when many requests overlap", func(t *testing.T) {
		var moves []string
		for i := range 24 {
			moves = append(moves, fmt.Sprintf("C%d: put seat %d", i, i))
		}
		out, _ := s.play(t, append(moves, "power-loss", "start", "Bob: put seat Bob", "sync", "Bob: get seat")...)
		assert.LessOrEqual(t, strings.Count(out, "may now miss violations on seat"), 1, out)
		assert.NotContains(t, out, "✗")
	})

	t.Run("takes back a move, but not a refused one", func(t *testing.T) {
		assert.Equal(t, s.last(t, aliceAsks, "sync"), s.last(t, aliceAsks, "power-loss", "fly", "undo", "sync"))
	})

	t.Run("refuses impossible moves, which fails a pipe", func(t *testing.T) {
		out, status := s.play(t, "undo", "sync", "start", "fly", "kill n1", "Alice: put k", "Alice: sync", aliceAsks, aliceAsks, "kill", "kill", "Bob: get seat")
		assert.Equal(t, 10, strings.Count(out, "\nerror: "), out)
		assert.NotContains(t, out, "crashes")
		assert.Equal(t, 1, status)
	})

	t.Run("reads quotes and deletes, and breaks a long row between its boxes", func(t *testing.T) {
		assert.Equal(t, "  Bob hears \"a,  b\"\n", s.last(t, `Alice: put "row 1" "a,  b"`, "Sync", `bob: Get "row 1"`))
		assert.Contains(t, s.last(t, aliceAsks, "sync", "delete seat", "sync", aliceAsks, "sync", aliceAsks, "sync"), `
    disk       | [config] [seat=Alice if absent] [delete seat]
               | [seat=Alice if absent] [seat=Alice if absent]
`)
	})

	t.Run("shows the function that has decided", func(t *testing.T) {
		out, _ := s.play(t, aliceAsks, "why", "Bob: put k v", "why", "Carol: get k", "why", "kill", "start", "why")
		assert.Regexp(t, `(?s)runs Commit, .*runs Enter, .*runs Get, .*runs replay, `, out)
	})
}

func TestAPrintShowsOnceInTheMoveThatMadeIt(t *testing.T) {
	out, _ := build(t, theApply, `fmt.Println("out"); println("err")`).play(t, aliceAsks, "sync", "Bob: get seat")
	assert.Contains(t, out, "> sync\n  | out\n  | err\n")
	assert.Equal(t, 2, strings.Count(out, "\n  | "), out)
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
		assert.Contains(t, s.last(t, aliceAsks, "power-loss", "start", "Bob: put seat Bob if absent"), "✗ Alice and Bob both heard ok for seat.\n")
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
	assert.Regexp(t, `(?s)✗ The store crashes in .*Commit,\s+engine.go:\d+:\s+panic: boom`, s.last(t, "Alice: put panic x", "sync"))
	assert.Regexp(t, `(?s)✗ Alice has no answer, .* waits for a lock .*Commit`, s.last(t, "Alice: put deadlock x", "sync"))
	out, _ := s.play(t, "Alice: put loop x", "sync", "why", "undo", "reset", aliceAsks, "sync")
	assert.Regexp(t, `(?s)✗ The store spins in [^\n]*Commit.*error: that move never ends.*Alice hears ok`, out)
}
