package real_test

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/socket"
)

const lastRequest = "PUT / HTTP/1.0\r\nContent-Length: 5\r\n\r\nhello"

// withEachWayIn runs test with a socket, and with Dial. The two must behave alike.
func withEachWayIn(t *testing.T, test func(t *testing.T, w *web, dial func() (net.Conn, error))) {
	t.Run("socket", func(t *testing.T) {
		w := newWeb(t)
		test(t, w, func() (net.Conn, error) { return net.Dial("tcp", w.Addr()) })
	})
	t.Run("Dial", func(t *testing.T) {
		w := newWeb(t)
		test(t, w, w.Dial)
	})
}

// askOnce sends a request after which the server hangs up, and reads all that comes.
func askOnce(t *testing.T, dial func() (net.Conn, error)) (string, error) {
	conn, err := dial()
	require.NoError(t, err)
	defer conn.Close()
	for _, piece := range []string{"", lastRequest} { // an empty write means nothing
		_, err = io.WriteString(conn, piece)
		require.NoError(t, err)
	}
	answer, err := io.ReadAll(conn)
	return string(answer), err
}

func TestAnAnswerThatIsCutShortDoesNotEndInGoodOrder(t *testing.T) {
	withEachWayIn(t, func(t *testing.T, w *web, dial func() (net.Conn, error)) {
		answer, err := askOnce(t, dial)
		require.NoError(t, err)
		assert.Contains(t, answer, "hello")

		w.BreakAfter(real.ToClient, 10)
		_, err = askOnce(t, dial)
		assert.ErrorIs(t, err, syscall.ECONNRESET)
	})
}

// A server resets a connection if it closes that with unread input, or has turned lingering off.
func TestAnAnswerIsNotOvertakenByTheServersReset(t *testing.T) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer server.Close()
	go func() {
		for conn, err := server.Accept(); err == nil; conn, err = server.Accept() {
			io.ReadFull(conn, make([]byte, len(lastRequest)))
			io.WriteString(conn, "answer")
			socket.Reset(conn.(*net.TCPConn))
		}
	}()

	withEachWayIn(t, func(t *testing.T, w *web, dial func() (net.Conn, error)) {
		w.SetBackend(server.Addr().String())
		for i := range 200 {
			w.Delay(real.ToClient, time.Duration(i%2)*time.Millisecond)
			answer, err := askOnce(t, dial)
			require.ErrorIs(t, err, syscall.ECONNRESET)
			require.Equal(t, "answer", answer)
		}
	})
}

func TestACutRefusesEachWayIn(t *testing.T) {
	withEachWayIn(t, func(t *testing.T, w *web, dial func() (net.Conn, error)) {
		w.Cut()
		_, err := dial()
		require.ErrorIs(t, err, syscall.ECONNREFUSED)
		require.NoError(t, w.Pass())
		_, err = askOnce(t, dial)
		assert.NoError(t, err)
	})
}

func TestAClientThatHasStoppedWritingGetsItsAnswer(t *testing.T) {
	withEachWayIn(t, func(t *testing.T, _ *web, dial func() (net.Conn, error)) {
		conn, err := dial()
		require.NoError(t, err)
		defer conn.Close()
		_, err = io.WriteString(conn, lastRequest)
		require.NoError(t, err)
		require.NoError(t, conn.(interface{ CloseWrite() error }).CloseWrite())
		answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
		require.NoError(t, err)
		defer answer.Body.Close()
		assert.Equal(t, http.StatusOK, answer.StatusCode)
	})
}
