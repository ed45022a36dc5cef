package excerpt_test

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/internal/excerpt"
)

func TestAnExcerptIsOneShortLineOfText(t *testing.T) {
	assert.Equal(t, "größer", excerpt.Line("größer"))
	assert.Equal(t, `a\nb\r\x1b[2J`, excerpt.Line("a\nb\r\x1b[2J"))
	assert.Equal(t, "x"+strings.Repeat("ä", 149)+"… (2001 bytes)", excerpt.Line("x"+strings.Repeat("ä", 1000)))
}

func TestAShortErrorKeepsItsIdentity(t *testing.T) {
	assert.NoError(t, excerpt.Error(nil))
	assert.ErrorIs(t, excerpt.Error(io.EOF), io.EOF)
	assert.EqualError(t, excerpt.Error(errors.New("\a")), `\a`)
}
