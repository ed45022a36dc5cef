//go:build !js

package manual_test

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/manual"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/support/shell"
)

// groups is a fake manual.Groups that records its requests. Each succeeds, unless answers has an error for it.
type groups struct {
	got     []string
	said    strings.Builder // the shell's output
	answers map[string]error
}

func (g *groups) PostPart(_ context.Context, group string, p twophase.Request) (kv.Version, error) {
	if group == "x" {
		return 0, errors.New("there is no group x")
	}
	request := string(p.Do) + " " + group
	g.got = append(g.got, request)
	return 1, g.answers[request]
}

// newShell returns a function that runs one line of the shell. A put goes to the ordinary (begin ... commit)
// transaction.
func newShell(t *testing.T, g *groups) func(line string) error {
	session := txn.NewShellSession(nil, unread{})
	session.SeveralGroups = true
	put := shell.Verb{Name: "put", Run: func(ctx context.Context, args []shell.Word, _ io.Writer) error {
		_, err := session.Do(ctx, kv.Put(args[0].Text, []byte(args[1].Text)))
		return err
	}}
	verbs := append(manual.Extend(&session, g), put)
	return func(line string) error {
		var words []shell.Word
		for text := range strings.FieldsSeq(line) {
			words = append(words, shell.Word{Text: text})
		}
		verb := slices.IndexFunc(verbs, func(v shell.Verb) bool { return v.Name == words[0].Text })
		return verbs[verb].Run(t.Context(), words[1:], &g.said)
	}
}

// unread is a fake store for transactions that never read. Every commit succeeds.
type unread struct{ readSnapshot }

type readSnapshot = txn.ReadSnapshot

func (unread) ReadSnapshot() txn.ReadSnapshot                       { return unread{} }
func (unread) Version() kv.Version                                  { return 0 }
func (unread) Commit(context.Context, mvcc.Txn) (kv.Version, error) { return 1, nil }

func TestThePrimaryCommitsOnlyOnceEveryKeyHasAVote(t *testing.T) {
	g := &groups{}
	run := newShell(t, g)

	require.Error(t, run("prepare T at x put zoe 1 primary a"))
	require.NoError(t, run("prepare T at b put nina 1 primary a"))
	assert.ErrorContains(t, run("commit T at b"), "first commit it at its primary")
	assert.ErrorContains(t, run("commit T at a put alice 1"), `no group has voted on "zoe"`)

	require.NoError(t, run("prepare T at c put zoe 1 primary a"))
	require.NoError(t, run("commit T at a put alice 1"))
	require.NoError(t, run("commit T at b"))
	assert.Equal(t, []string{"prepare b", "prepare c", "commit a", "commit b"}, g.got)
}

func TestAKeyWhosePrepareWasRefusedIsNeverLeftOut(t *testing.T) {
	for line, missing := range map[string]string{
		"prepare T at b put nina 1 primary a":         "nina", // b has voted already
		"prepare T at b put zoe 2 primary a":          "zoe",
		"prepare T at c put nina 1 primary b":         "nina",
		"prepare T at c put nina 1":                   "nina",
		"prepare T at c put nina 1 if soon primary a": "nina",
		"prepare T at b put zoe 1 primary a":          "", // a repeat of the accepted prepare, so no key is missing
	} {
		t.Run(line, func(t *testing.T) {
			run := newShell(t, &groups{})
			require.NoError(t, run("prepare T at b put zoe 1 primary a"))
			require.Error(t, run(line))

			err := run("commit T at a put alice 1")
			if missing == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, `no group has voted on "`+missing)
			require.NoError(t, run("abort T at b"))
		})
	}
}

func TestAPrepareThatMakesNoSenseMustBeCorrected(t *testing.T) {
	for _, slip := range []string{"prepare T c put zed 5 primary a", "prepare T at c put zed", "prepare T at c delete zed primary a"} {
		run := newShell(t, new(groups))
		require.NoError(t, run("prepare T at b put nina 1 primary a"))
		require.Error(t, run(slip))
		require.ErrorContains(t, run("commit T at a put alice 1"), "a key may be missing", slip)

		require.NoError(t, run("prepare T at c put zed 5 primary a"))
		require.NoError(t, run("commit T at a put alice 1"))
	}
}

func TestLinesByHandWorkInsideATransactionThatOnlyReads(t *testing.T) {
	for _, end := range []string{"commit", "abort", "rollback"} {
		g := &groups{}
		run := newShell(t, g)
		for _, line := range []string{"begin", "prepare T at b put zoe 1 primary a", "commit T at a put alice 1", "commit T at b", end, "begin", end} {
			require.NoError(t, run(line), line)
		}
		assert.Equal(t, []string{"prepare b", "commit a", "commit b"}, g.got)
		assert.Equal(t, 1, strings.Count(g.said.String(), "note: T was not part of this transaction, and has committed\n"), end)
	}
}

func TestAPlainCommitDoesNotPayHalfOfWhatWasPreparedSinceBegin(t *testing.T) {
	run := newShell(t, &groups{})
	for _, line := range []string{"begin", "prepare T at b put zoe 1 primary a", "put alice 1"} {
		require.NoError(t, run(line), line)
	}
	assert.ErrorContains(t, run("commit"), "without T")

	for _, line := range []string{"abort", "begin", "put tom 1", "commit", "commit T at a put alice 1"} {
		require.NoError(t, run(line), line)
	}
}

func TestNoLineByHandIsSentInsideATransactionThatWrites(t *testing.T) {
	g := &groups{}
	run := newShell(t, g)
	require.NoError(t, run("prepare T at b put zoe 1 primary a"))

	require.NoError(t, run("begin"))
	assert.Contains(t, g.said.String(), "T, which you prepared by hand, is not part")
	require.NoError(t, run("put tom 1"))
	for _, line := range []string{"prepare U at b put nina 1 primary a", "commit T at a put alice 1", "abort T at b"} {
		assert.ErrorContains(t, run(line), "would be a second transaction", line)
	}
	require.NoError(t, run("abort"))

	require.NoError(t, run("commit T at a put alice 1"))
	assert.Equal(t, []string{"prepare b", "commit a"}, g.got)
}

func TestAfterARefusedCommitOnlyThePrimaryCanAbort(t *testing.T) {
	for outcome, answer := range map[string]error{"abort": nil, "commit": &mvcc.Conflict{}} {
		g := &groups{answers: map[string]error{"commit a": kv.ErrOverloaded, "abort a": answer}}
		run := newShell(t, g)
		require.NoError(t, run("prepare T at b put zoe 1 primary a"))
		require.Error(t, run("commit T at a put alice 1"))

		assert.ErrorContains(t, run("abort T at b"), "abort T at a")
		assert.ErrorContains(t, run("prepare T at c put tom 1 primary a"), "abort T at a", "a no would abort it")
		require.NoError(t, run("abort T at a"))
		assert.Equal(t, outcome == "abort", run("abort T at b") == nil)
		assert.Equal(t, outcome == "commit", run("commit T at b") == nil)
		assert.Equal(t, []string{"prepare b", "commit a", "abort a", outcome + " b"}, g.got)
	}
}
