package wiretap

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"zeyrho/harness/rig/curl"
	"zeyrho/harness/util/socket"
)

// maxMessageSize is the size of the longest message that is read, in bytes.
const maxMessageSize = 256 << 20

var errTooLong = errors.New("a message is longer than 256 MiB")

// stream is a connection from which HTTP is parsed. It keeps the bytes, so that they can be passed on
// unchanged: a server that a reader has written may understand only its own client.
type stream struct {
	conn         socket.Conn
	parser       *bufio.Reader // reads from the stream itself
	raw          []byte        // read from conn, and not yet taken
	stopWatching func() bool   // stops watching the network's context
}

func (n *Network) newStream(conn net.Conn) *stream {
	s := &stream{conn: conn.(socket.Conn)}
	s.parser = bufio.NewReader(s)
	s.stopWatching = context.AfterFunc(n.ctx, func() { conn.Close() })
	return s
}

// Read implements io.Reader.
func (s *stream) Read(b []byte) (int, error) {
	if len(s.raw) > maxMessageSize {
		return 0, errTooLong
	}
	n, err := s.conn.Read(b)
	s.raw = append(s.raw, b[:n]...)
	return n, err
}

// takeParsedBytes returns the bytes that have been parsed since the last call.
func (s *stream) takeParsedBytes() []byte {
	parsed := len(s.raw) - s.parser.Buffered()
	raw := s.raw[:parsed:parsed]
	s.raw = append([]byte(nil), s.raw[parsed:]...)
	return raw
}

// peek returns the next n bytes without taking them, or as many as come within limit. The error is nil if more
// may come.
func (s *stream) peek(n int, limit time.Duration) ([]byte, error) {
	s.conn.SetReadDeadline(time.Now().Add(limit))
	defer s.conn.SetReadDeadline(time.Time{})
	next, err := s.parser.Peek(n)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return next, nil
	}
	return next, err
}

// isOpen reports whether the other end has not hung up.
func (s *stream) isOpen() bool {
	_, err := s.peek(1, 5*time.Millisecond)
	return err == nil
}

// hasEnded reports, without waiting, whether the other end has closed the connection in good order. That takes
// a pipe: TCP would report the deadline instead.
func (s *stream) hasEnded() bool {
	_, err := s.peek(1, 0)
	return errors.Is(err, io.EOF)
}

// request is a request as it was parsed, and as it was sent.
type request struct {
	*http.Request
	body, raw []byte
}

// readRequest reads a whole request. If the sender asks whether it may send the body, the relay says yes: the
// receiver hears of a message only once its fate is known.
func (s *stream) readRequest() (request, error) {
	parsed, err := http.ReadRequest(s.parser)
	if err != nil {
		return request{}, err
	}
	if strings.EqualFold(parsed.Header.Get("Expect"), "100-continue") {
		io.WriteString(s.conn, "HTTP/1.1 100 Continue\r\n\r\n") // if that fails, so does the next read
	}
	body, err := io.ReadAll(parsed.Body)
	if err != nil {
		return request{}, err
	}
	return request{parsed, body, s.takeParsedBytes()}, nil
}

// response is a response as it was parsed, and as it was sent.
type response struct {
	*http.Response
	body, raw []byte
}

func (r response) isSuccess() bool {
	return http.StatusOK <= r.StatusCode && r.StatusCode < http.StatusMultipleChoices
}

// roundTrip sends q and reads the final response.
func (s *stream) roundTrip(q request) (response, error) {
	if _, err := s.conn.Write(q.raw); err != nil {
		return response{}, err
	}
	for {
		parsed, err := http.ReadResponse(s.parser, q.Request)
		if err != nil {
			return response{}, err
		}
		body, err := io.ReadAll(parsed.Body)
		raw := s.takeParsedBytes()
		if err != nil || !curl.IsInterim(parsed.StatusCode) {
			return response{parsed, body, raw}, err
		}
	}
}

// close ends the connection in good order.
func (s *stream) close() {
	s.stopWatching()
	s.conn.Close()
}

// abortConnection breaks the connection, so that nobody mistakes that for the end of a response.
func (s *stream) abortConnection() {
	s.stopWatching()
	socket.Reset(s.conn)
}

// copyTo passes on what is left of s, without parsing it. If either side fails, it breaks both.
func (s *stream) copyTo(to *stream) {
	_, err := to.conn.Write(s.raw)
	if err == nil {
		_, err = io.Copy(to.conn, s.conn)
	}
	if err != nil {
		s.abortConnection()
		to.abortConnection()
		return
	}
	to.conn.CloseWrite()
}
