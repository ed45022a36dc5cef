//go:build !js

package byhand_test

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
	"zeyrho/steps/01-map/shell"
	"zeyrho/steps/08-transactions/internal/byhand"
	"zeyrho/steps/08-transactions/twophase"
)

// groups says yes to everything, apart from a group called x, and notes what it is sent.
type groups struct{ got []string }

func (g *groups) PostPart(_ context.Context, group string, p twophase.Part) (kv.Version, error) {
	if group == "x" {
		return 0, errors.New("there is no group x")
	}
	g.got = append(g.got, string(p.Do)+" "+group)
	return 1, nil
}

func TestThePrimaryCommitsOnlyOnceEveryKeyHasAVote(t *testing.T) {
	g := &groups{}
	verbs := byhand.Extend([]shell.Verb{{Name: "commit"}}, g)
	run := func(line string) error {
		var words []shell.Word
		for text := range strings.FieldsSeq(line) {
			words = append(words, shell.Word{Text: text})
		}
		verb := slices.IndexFunc(verbs, func(v shell.Verb) bool { return v.Name == words[0].Text })
		return verbs[verb].Run(t.Context(), words[1:], io.Discard)
	}

	require.Error(t, run("prepare T at x put zoe 1 primary a"))
	require.NoError(t, run("prepare T at b put nina 1 primary a"))
	assert.ErrorContains(t, run("commit T at b"), "first commit it at its primary")
	assert.ErrorContains(t, run("commit T at a put alice 1"), `no group has voted on "zoe"`)

	require.NoError(t, run("prepare T at c put zoe 1 primary a"))
	require.NoError(t, run("commit T at a put alice 1"))
	require.NoError(t, run("commit T at b"))
	assert.Equal(t, []string{"prepare b", "prepare c", "commit a", "commit b"}, g.got)
}
