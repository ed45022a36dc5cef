package cause_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/cause"
	"zeyrho/steps/03-server/session"
)

func TestAForgottenSessionIsRecognisedInTheWordsOfEitherStore(t *testing.T) {
	assert.True(t, cause.SaysForgotten(cause.ForgottenSession))
	assert.True(t, cause.SaysForgotten(session.ErrForgotten.Error()))
	assert.False(t, cause.SaysForgotten(session.ErrSuperseded.Error()))
}
