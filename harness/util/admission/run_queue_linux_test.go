package admission

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheHostsLoadIsSpreadOverTheHostsProcessors(t *testing.T) {
	assert.Equal(t, 1024, processorsIn("cpu  1 2\n"+strings.Repeat("cpu7 1 2\n", 1024)+"intr 5\nctxt 6\n"))
	assert.Positive(t, processorsIn(""))
}
