package describe_test

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/describe"
)

func TestAnExcerptIsOneShortLineOfText(t *testing.T) {
	assert.Equal(t, "größer", describe.Excerpt("größer"))
	assert.Equal(t, `a\nb\r\x1b[2J`, describe.Excerpt("a\nb\r\x1b[2J"))
	assert.Equal(t, "x"+strings.Repeat("ä", 149)+"… (2001 bytes)", describe.Excerpt("x"+strings.Repeat("ä", 1000)))
}

func TestAShortErrorKeepsItsIdentity(t *testing.T) {
	assert.NoError(t, describe.ErrorExcerpt(nil))
	assert.ErrorIs(t, describe.ErrorExcerpt(io.EOF), io.EOF)
	assert.EqualError(t, describe.ErrorExcerpt(errors.New("\a")), `\a`)
}
