package prompt_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/internal/stories/prompt"
)

// notebook notes what it is asked to do, and refuses to fly.
type notebook []string

func (n *notebook) Move(_ context.Context, line string) error {
	if line == "fly" {
		return errors.New("nobody can")
	}
	*n = append(*n, line)
	return nil
}

func (n *notebook) Undo(ctx context.Context) error { return n.Move(ctx, "(undo)") }

func (n *notebook) Help(ctx context.Context, topic string) error {
	return n.Move(ctx, "(help "+topic+")")
}

func play(t *testing.T, input string) (asked notebook, printed string, status int) {
	var out strings.Builder
	p := prompt.New(strings.NewReader(input), &out, nil)
	defer p.Close()
	p.Play(t.Context(), &asked)
	return asked, out.String(), p.Status()
}

func TestLinesPastedFromAPageAreMovesAndAPipeGetsATranscript(t *testing.T) {
	asked, printed, status := play(t, "> cut  n3\r\n\n# a comment\nundo\nhelp all\nquit\nheal\n")
	assert.Equal(t, notebook{"cut n3", "(undo)", "(help all)"}, asked)
	assert.Equal(t, "> cut n3\n> undo\n> help all\n", printed)
	assert.Zero(t, status)
}

func TestARefusedLineFailsAPipeButDoesNotEndIt(t *testing.T) {
	asked, printed, status := play(t, "fly\nundo 2\nmake step-5\nheal")
	assert.Equal(t, notebook{"heal"}, asked)
	assert.Equal(t, 3, strings.Count(printed, "error: "), printed)
	assert.Equal(t, 1, status)
}
