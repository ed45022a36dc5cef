package reporter

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestAValueIsShortOrLeftOut(t *testing.T) {
	type open struct{ A, B int }
	type closed struct{ a int }
	for _, c := range []struct {
		value any
		want  string
	}{
		{nil, "nil"},
		{(*open)(nil), "nil"},
		{errors.New("no"), `"no"`},
		{time.Second + time.Microsecond, "1s"},
		{[]byte("Alice"), `"Alice"`},
		{[]byte{0, 1}, "[2 bytes]"},
		{map[string]int{"b": 2, "a": 1}, `["a": 1, "b": 2]`},
		{[]*open{{}}, "[1 item]"},
		{make([]int, 5), "[5 items]"},
		{open{B: 2}, "{B: 2}"},
		{closed{a: 1}, ""},
		{strings.Repeat("x", 100), ""},
	} {
		assert.Equal(t, c.want, Format(c.value))
	}
}
