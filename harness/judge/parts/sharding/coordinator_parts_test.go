package sharding

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAMalformedPartIsQuotedUnlessALaterOneGotThrough(t *testing.T) {
	refused := partPassage{Do: prepare, to: "a", body: `{"delete":null}`, status: http.StatusBadRequest}
	assert.Contains(t, diagnoseMalformed([]partPassage{refused, {Do: abort, to: "a", status: done}}), refused.body)
	assert.Empty(t, diagnoseMalformed([]partPassage{refused, {Do: prepare, to: "a", status: done}}))
}
