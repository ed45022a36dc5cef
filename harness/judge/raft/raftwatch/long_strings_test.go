package raftwatch

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOnlyLongStringsAreLeftOut(t *testing.T) {
	long := strings.Repeat(`x\"`, 100)
	for text, want := range map[string]string{
		`{"a":"b\\","Term":1}`:            `{"a":"b\\","Term":1}`,
		`{"a":"` + long + `","Term":1}`:   `{"a":"","Term":1}`,
		`{"a":"` + long + `\\","Term":1}`: `{"a":"","Term":1}`,
		`{"a":"never ends`:                `{"a":"never ends`,
	} {
		assert.Equal(t, want, string(withoutLongStrings([]byte(text))))
	}
}
