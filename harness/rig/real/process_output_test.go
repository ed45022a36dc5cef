package real

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOutputIsPassedOnLineByLine(t *testing.T) {
	var lines []string
	o := output{prints: func(line string) { lines = append(lines, line) }}
	long := strings.Repeat("x", longestLine)
	for _, part := range []string{"one\ntw", "o\n", long, long + "\nno end"} {
		o.Write([]byte(part))
	}
	o.flush()
	assert.Equal(t, []string{"one", "two", long, "no end"}, lines)
}
