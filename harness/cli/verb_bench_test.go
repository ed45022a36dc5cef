package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestInAPipeEachMeasurementIsAnnouncedOnce(t *testing.T) {
	var said strings.Builder
	progress := announce(&said)
	for round, name := range []string{"a", "a", "b", "a"} {
		progress(round, 4, name)
	}
	assert.Equal(t, "measuring a\nmeasuring b\n", said.String())
}
