package testbed

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAWrongAnswerIsBlamedOnItsNodeAndSetAgainstTheRightOne(t *testing.T) {
	s, g, _ := startFake(t, answering(http.StatusServiceUnavailable, ""), answering(http.StatusNotFound, ""))
	g.Name = ""
	s.Expect(g, Put("k", "v"), http.StatusOK)
	assert.Equal(t, `n2 answered “put k = "v"” with 404. The answer must be 204.`, s.Failure().Saw)
}
