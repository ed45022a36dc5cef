package mapping

import (
	"bytes"
	"io"
	"net/http"
)

// maxBodySize is the size at which a body is cut off, in bytes. It is then no JSON, and so stays as it is.
const maxBodySize = 64 << 20

// RoundTrip sends a request in the form of the pages to a store, through next. It returns the reply in
// the form of the pages. A client's request passes unchanged.
func (m Map) RoundTrip(next http.RoundTripper, r *http.Request) (*http.Response, error) {
	kind, isMessage := findKind(r.URL.Path, pagesPath)
	if !isMessage {
		return next.RoundTrip(r)
	}
	r, err := translateRequest(r, func(_ string, body []byte) (string, []byte) { return m.path(kind), m.toStore(requestOf(kind), body) })
	if err != nil {
		return nil, err
	}
	response, err := next.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	body, err := readBody(response.Body)
	if err != nil {
		return nil, err
	}
	body = m.ReplyToPages(r.URL.Path, body)
	response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	return response, nil
}

// Handler returns a handler for a store's messages. next gets them, and replies, in the form of the pages.
func (m Map) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		translated, err := translateRequest(r, m.RequestToPages)
		if err != nil {
			panic(http.ErrAbortHandler) // the store has hung up
		}
		if kind, isMessage := findKind(r.URL.Path, m.path); isMessage {
			reply := &bufferedWriter{ResponseWriter: w}
			next.ServeHTTP(reply, translated)
			w.Write(m.toStore(replyTo(kind), reply.body.Bytes()))
		} else {
			next.ServeHTTP(w, translated)
		}
	})
}

// translateRequest consumes r and returns its translation.
func translateRequest(r *http.Request, translate func(path string, body []byte) (string, []byte)) (*http.Request, error) {
	body, err := readBody(r.Body)
	if err != nil {
		return nil, err
	}
	r = r.Clone(r.Context())
	r.URL.Path, body = translate(r.URL.Path, body)
	r.Body, r.GetBody, r.ContentLength = io.NopCloser(bytes.NewReader(body)), nil, int64(len(body))
	return r, nil
}

func readBody(body io.ReadCloser) ([]byte, error) {
	if body == nil {
		return nil, nil
	}
	defer body.Close()
	return io.ReadAll(io.LimitReader(body, maxBodySize))
}

// bufferedWriter holds back the body of a response.
type bufferedWriter struct {
	http.ResponseWriter
	body bytes.Buffer
}

func (w *bufferedWriter) Write(b []byte) (int, error) { return w.body.Write(b) }
