package strict_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/strict"
)

type request struct {
	Name     string                `json:"name"`
	Urgent   bool                  `json:"urgent"`
	Counts   []int                 `json:"counts"`
	Versions map[string]kv.Version `json:"versions"`
	Inner    *request              `json:"inner"`
}

func read(text string) error { return strict.Unmarshal([]byte(text), new(request), "request") }

func TestARequestIsReadAsItWasSent(t *testing.T) {
	const text = ` {"name": "null", "counts": [1, -2], "versions": {"k": 3, "K": 4}, "inner": {"name": "\ud83d\ude00"}} `
	want := request{Name: "null", Counts: []int{1, -2}, Versions: map[string]kv.Version{"k": 3, "K": 4}, Inner: &request{Name: "\U0001f600"}}

	var got request
	require.NoError(t, strict.Unmarshal([]byte(text), &got, "request"))
	require.Equal(t, want, got)
}

func TestNothingIsGuessed(t *testing.T) {
	for text, why := range map[string]string{
		``:                                    "unexpected EOF",
		`{"name": "a`:                         "unexpected EOF",
		`{"name" "a"}`:                        "after offset 8",
		`{} {}`:                               "after top-level value",
		`{"name": "\ud83d and the rest"}`:     "invalid surrogate pair",
		"{\"name\": \"\xff\"}":                "invalid UTF-8",
		"\xff\xfe\"\x00\x3d\xd8\"\x00":        "a character was lost",
		"{\x00}\x00":                          "UTF-16 without a byte order mark",
		`{"Name": "a"}`:                       `unknown object member name "Name"`,
		`{"name": "a", "name": "b"}`:          `duplicate object member name "name"`,
		`{"versions": {"k": 1, "\u006b": 2}}`: `duplicate object member name "k"`,
		`null`:                                "null is not allowed",
		`{"inner": {"counts": [null]}}`:       "null is not allowed",
		`[]`:                                  "JSON array into",
		`{"inner": 7}`:                        `within "/inner"`,
		`{"name": 7}`:                         `string within "/name"`,
		`{"urgent": "yes"}`:                   `bool within "/urgent"`,
		`{"counts": 7}`:                       `[]int within "/counts"`,
		`{"counts": [1, 1.5]}`:                `int within "/counts/1"`,
		`{"versions": {"k": -1}}`:             `within "/versions/k"`,
	} {
		err := read(text)
		require.ErrorIs(t, err, kv.ErrInvalid, text)
		require.ErrorContains(t, err, why, text)
	}
}

func TestARefusalIsShortHoweverLongTheRequestIs(t *testing.T) {
	long := strings.Repeat("1", 10_000)
	for _, text := range []string{`{"LONG": 1}`, `{"counts": [LONG]}`, `{"versions": {"LONG": ""}}`, `{"versions": {"LONG": 1, "LONG": 1}}`, `{"versions": {"LONG" 1}}`} {
		err := read(strings.ReplaceAll(text, "LONG", long))
		require.ErrorIs(t, err, kv.ErrInvalid, text)
		require.Less(t, len(err.Error()), len("invalid request: ")+201, text)
	}
}

func TestARequestMayHave20000Words(t *testing.T) {
	withWords := func(n int) string { // the object, the name, the array and the last element count as four tokens
		return `{"counts": [` + strings.Repeat("0,", n-4) + `0]}`
	}
	require.NoError(t, read(withWords(20_000)))
	require.ErrorIs(t, read(withWords(20_001)), strict.ErrTooLarge)
}

func TestDeepNestingIsAMistakeUntilItIsTooLarge(t *testing.T) {
	for depth, want := range map[int]error{101: kv.ErrInvalid, 9_999: kv.ErrInvalid, 20_001: strict.ErrTooLarge} {
		require.ErrorIs(t, read(strings.Repeat("[", depth)+strings.Repeat("]", depth)), want, "%d arrays", depth)
		require.ErrorIs(t, read(strings.Repeat(`{"name":`, depth)), want, "%d objects", depth)
	}
}
