package curl

import (
	"fmt"
	"io"
	"net/http"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestInterimAnswersAreNotTakenForTheAnswer(t *testing.T) {
	addr := serve(t, func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusEarlyHints)
		io.Copy(io.Discard, r.Body) // answers 100 Continue, if asked
		w.WriteHeader(http.StatusContinue)
		w.WriteHeader(http.StatusNoContent)
	})

	status, err := Raw(t.Context(), addr, "GET / HTTP/1.1\r\nHost: h\r\n\r\n")
	require.NoError(t, err)
	assert.Equal(t, http.StatusNoContent, status)

	put, refused, err := HalfPut(t.Context(), addr, "value", 0)
	require.NoError(t, err)
	require.Zero(t, refused)
	status, err = put.Finish()
	require.NoError(t, err)
	assert.Equal(t, http.StatusNoContent, status)
}

// A listener whose queue is full neither accepts nor refuses, like a closed port in WSL2.
func TestAPortThatDoesNotRefuseIsGivenUp(t *testing.T) {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	require.NoError(t, err)
	defer syscall.Close(fd)
	require.NoError(t, syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	require.NoError(t, syscall.Listen(fd, 1))
	name, err := syscall.Getsockname(fd)
	require.NoError(t, err)
	addr := fmt.Sprint("127.0.0.1:", name.(*syscall.SockaddrInet4).Port)

	began := time.Now()
	for n := 0; Knock(addr); n++ {
		if n == 20 {
			t.Skip("needs Linux, or another system whose queue fills up")
		}
	}
	assert.Less(t, time.Since(began), 20*time.Second, "the system's own limit is more than a minute")
}
