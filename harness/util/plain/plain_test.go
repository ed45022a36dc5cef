package plain_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/util/plain"
)

func TestPrintableTextCannotSteerATerminal(t *testing.T) {
	for text, want := range map[string]string{
		"plain \"text\" \\ ✓ → größer\n\tnext": "plain \"text\" \\ ✓ → größer\n\tnext",
		"\x1b[2J\x1b]0;title\a":                `\x1b[2J\x1b]0;title\a`,
		"✗ failed\r✓ passed":                   `✗ failed\r✓ passed`,
		"\u009b2J \x9b2J \u202e":               `\u009b2J \x9b2J \u202e`,
	} {
		assert.Equal(t, want, plain.Printable(text))
	}
}
