package curl

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"time"
)

// ServesOneConnection reports whether an idle connection to addr keeps another from being served. The evidence is
// that a request on a second connection waits for all of patience, is overtaken by a later one on the
// first, and is answered once the first is closed.
func ServesOneConnection(ctx context.Context, addr string, patience time.Duration) bool {
	first, err := Dial(ctx, addr)
	if err != nil {
		return false
	}
	defer first.Close()
	if !answersPing(first, addr) {
		return false
	}

	second, err := Dial(ctx, addr)
	if err != nil {
		return false
	}
	defer second.Close()
	answered := make(chan bool, 1)
	go func() { answered <- answersPing(second, addr) }()
	select {
	case <-answered:
		return false
	case <-time.After(patience):
	}

	if !answersPing(first, addr) || len(answered) > 0 {
		return false
	}
	first.Close()
	return <-answered
}

// answersPing sends Ping over c, and reports whether a whole answer came.
func answersPing(c net.Conn, addr string, headerLines ...string) bool {
	if _, err := io.WriteString(c, Head(http.MethodGet, Ping().Path, addr)+strings.Join(headerLines, "")+"\r\n"); err != nil {
		return false
	}
	resp, err := readAnswer(limitedReader(c))
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	_, err = io.Copy(io.Discard, resp.Body)
	return err == nil
}
