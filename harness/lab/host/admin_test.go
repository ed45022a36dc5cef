package host

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/steps/01-map/kv"
)

func TestAMistakeInANewMemberIsNamed(t *testing.T) {
	for body, want := range map[string]string{
		`{"id": 4, "Peer": "a:1"}`:                    `unknown field "Peer"`,
		`{"id": 4, "id": 5}`:                          `it names "id" twice`,
		`{"id": 4, "voter": "yes"}`:                   "voter: it must be true or false",
		`{"id": 4} {"id": 5}`:                         "something follows",
		`{"id": 4}` + strings.Repeat(" ", 2000) + "x": "it is longer than",
		"\xff\xfe{\x00}\x00":                          "save it as UTF-8",
		// What an editor adds is forgiven, so this gets as far as the address.
		"\ufeff{\"id\": 4,\r\n\"peer\": \"nowhere\"}\r\n\r\n": `peer "nowhere"`,
	} {
		_, err := new(host).add(httptest.NewRequest(http.MethodPost, "/members", strings.NewReader(body)))
		assert.ErrorIs(t, err, kv.ErrInvalid)
		assert.ErrorContains(t, err, want)
	}
}
