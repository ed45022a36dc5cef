package progress

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheProgressLineFitsTheTerminal(t *testing.T) {
	assert.Equal(t, "██░░ 1/…", fit("██░░ 1/2  hello", 9))
	assert.Equal(t, "██░░ 1/2", fit("██░░ 1/2", 9))
	assert.Equal(t, "██░░ 1/2", fit("██░░ 1/2", 0))
}
