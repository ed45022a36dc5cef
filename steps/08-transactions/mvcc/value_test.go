package mvcc_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/08-transactions/mvcc"
)

func TestAValueIsTheSameHoweverItsJSONIsSpelt(t *testing.T) {
	for text, want := range map[string]string{
		`""`: "", `"é"`: "é", `"\u00e9"`: "é", `"a\"b"`: `a"b`, "\"\xff\"": "\ufffd",
		`{"base64":""}`: "", `{"base64":"/w=="}`: "\xff", `{ "base64": "/w==" }`: "\xff", `{"base64":"\/w=="}`: "\xff",
	} {
		var v mvcc.Value
		require.NoError(t, json.Unmarshal([]byte(text), &v), text)
		require.Equal(t, mvcc.Value(want), v, text)
	}
	for _, text := range []string{`{"base64":"!"}`, `{"base64":"","more":""}`, `{}`, `7`} {
		require.ErrorContains(t, json.Unmarshal([]byte(text), new(mvcc.Value)), "neither a string nor", text)
	}
}
