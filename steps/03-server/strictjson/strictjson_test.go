package strictjson_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/03-server/strictjson"
)

type Base struct {
	On bool `json:"on,omitempty"`
}

type thing struct {
	*Base
	Count uint8            `json:"count"`
	Parts []thing          `json:"parts"`
	Sizes map[string]int64 `json:"sizes"`
	Own   string           `json:"-"`
}

func TestWhatFitsIsRead(t *testing.T) {
	var got thing
	require.NoError(t, strictjson.Unmarshal([]byte("\ufeff"+`{"on": true, "parts": [{"count": 1, "parts": null}], "sizes": {"a": -1}}`), &got))
	assert.Equal(t, thing{Base: &Base{On: true}, Parts: []thing{{Count: 1}}, Sizes: map[string]int64{"a": -1}}, got)
}

func TestAMistakeIsNamedWithItsPlace(t *testing.T) {
	for text, want := range map[string]string{
		" \n":                           "it is empty",
		`[]`:                            "it must be an object, not []",
		`{"Count": 1}`:                  `unknown field "Count"; the fields are count, on, parts, sizes`,
		`{"count": 256}`:                "count: it must be a whole number from 0 to 255, not 256",
		`{"on": "yes"}`:                 `on: it must be true or false, not "yes"`,
		`{"parts": {}}`:                 "parts: it must be an array, not {}",
		`{"sizes": {"a": 1, "a": 2}}`:   `sizes: it names "a" twice`,
		"{\"parts\": [{},\n{\"x\":1}]}": `line 2: parts[1]: unknown field "x"`,
		"{\"sizes\":\r\n{\"a\": 1.5}}":  "line 2: sizes.a: it must be a whole number, not 1.5",
		"{\n\"count\": 1,\n}\n":         "line 3: it is not JSON",
		"{\n\"count\": 1\n\n":           "line 2: it ends too early",
		"{}\n\n{}\n":                    `line 3: something follows the end of the JSON: "{}"`,
	} {
		err := strictjson.Unmarshal([]byte(text), new(thing))
		if assert.Error(t, err, text) {
			assert.Equal(t, want, err.Error()[:min(len(want), len(err.Error()))], text)
		}
	}
}
