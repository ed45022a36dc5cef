package edgecase

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestWhoeverTriesEveryKeyHasTriedEveryCharacter(t *testing.T) {
	for _, character := range Characters() {
		assert.Contains(t, strings.Join(Keys(), ""), character)
	}
}
