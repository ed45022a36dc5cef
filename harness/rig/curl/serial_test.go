package curl

import (
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestAServerThatServesOneConnectionAtATimeIsRecognised(t *testing.T) {
	answer := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	assert.False(t, ServesOneConnection(t.Context(), serve(t, answer), rawTimeout))

	var turn sync.Mutex
	serial := httptest.NewUnstartedServer(answer)
	defer serial.Config.Close()
	serial.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		switch state {
		case http.StateNew:
			turn.Lock()
		case http.StateClosed:
			turn.Unlock()
		}
	}
	go serial.Config.Serve(serial.Listener) // Start would call ConnState under a lock of its own
	assert.True(t, ServesOneConnection(t.Context(), serial.Listener.Addr().String(), 10*time.Millisecond))
}
