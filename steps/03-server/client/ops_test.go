package client_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
)

func TestAnOpWithoutAMethodIsNeverSent(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("the client sent %s %s", r.Method, r.URL)
	}))
	defer s.Close()
	c, err := client.New(s.URL, client.Config{})
	require.NoError(t, err)
	defer c.Close()

	_, err = c.Do(t.Context(), kv.Command{Op: 200, Key: "k"})
	require.ErrorIs(t, err, kv.ErrInvalid)
	require.ErrorContains(t, err, "no HTTP method", "the client must refuse by itself, whatever Command.Check allows")
}
