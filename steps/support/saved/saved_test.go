package saved_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/steps/support/saved"
)

func TestOnlyWhatAnEditorAddsIsRemoved(t *testing.T) {
	for text, want := range map[string]string{
		"":                    "",
		"\ufeff \r\n":         "",
		"a":                   "a\n",
		"\ufeffa\r\nb\r\n":    "a\nb\n",
		"\na\n\nb\n \n\n":     "\na\n\nb\n", // every line keeps its number
		"\xff\xfe\xe4\x00":    "ä\n",
		"\xfe\xff\x00\xe4":    "ä\n",
		"\xe4 \x00":           "\xe4 \x00\n",
		"a \n":                "a \n",
		"a\rb\n":              "a\rb\n",
		"\ufeff\ufeffa\ufeff": "\ufeffa\ufeff\n",
	} {
		got, err := saved.Text([]byte(text))
		assert.NoError(t, err)
		assert.Equal(t, want, string(got), "%q", text)
	}
}

func TestUTF16WithoutAMarkIsRefusedWithAdvice(t *testing.T) {
	for _, text := range []string{"a\x00b\x00", "\x00a\x00b"} {
		_, err := saved.Text([]byte(text))
		assert.ErrorContains(t, err, "save it as UTF-8", "%q", text)
	}
}

func TestAListKeepsItsEmptyItems(t *testing.T) {
	assert.Equal(t, []string{"a", "b"}, saved.List("\ufeffa, b\r\n"))
	assert.Equal(t, []string{"a", "", ""}, saved.List("a,,"))
	assert.Equal(t, []string{""}, saved.List(""))
}
