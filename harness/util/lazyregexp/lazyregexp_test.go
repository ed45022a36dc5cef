package lazyregexp

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAPatternIsCompiledOnlyWhenItIsUsed(t *testing.T) {
	bad := New(`(`)
	assert.Panics(t, func() { bad().MatchString("") })

	digits := New(`\d+`)
	assert.False(t, digits().MatchString("n"))
	assert.Equal(t, "12", digits().FindString("n12 n3"))
}
