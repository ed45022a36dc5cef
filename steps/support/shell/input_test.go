package shell_test

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"

	"zeyrho/steps/support/saved"
	"zeyrho/steps/support/shell"
)

func TestAnInputGoesOnAfterABadLineAndEndsAfterAFailedRead(t *testing.T) {
	text := saved.Mark + "one\r\n" + strings.Repeat("x", shell.MaxLine) + "\n\xff\ntwo\n"
	in := shell.NewInput(io.MultiReader(strings.NewReader(text), iotest.ErrReader(assert.AnError)), io.Discard, nil)
	defer in.Close()

	for _, want := range []string{"one", "longer than the limit", "not UTF-8", "two", assert.AnError.Error(), "EOF"} {
		line, err := in.Next(t.Context(), "> ")
		if err != nil {
			assert.ErrorContains(t, err, want)
		} else {
			assert.Equal(t, want, line)
		}
	}
}
