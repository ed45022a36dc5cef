package bench

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"zeyrho/harness/bench/clients"
)

// connection is one client's connection to a server. The clients share the CPUs with the server, so
// they write the bytes of their requests themselves. That costs less than an http.Client and leaves
// more of the measured time to the server.
type connection struct {
	conn    net.Conn
	in      *bufio.Reader
	out     bytes.Buffer // the next request
	session string
	number  uint64 // number of the last request in the session
}

// dial connects to the first server in urls, URL[,URL...].
func dial(ctx context.Context, urls string) (*connection, error) {
	first, _, _ := strings.Cut(strings.TrimPrefix(urls, "http://"), ",")
	conn, err := (&net.Dialer{Timeout: 5 * time.Second}).DialContext(ctx, "tcp", first)
	if err != nil {
		return nil, err
	}
	return &connection{conn: conn, in: bufio.NewReader(conn)}, nil
}

// ask sends a request and returns the body of the answer. header may be empty.
func (c *connection) ask(method, path, header string, body []byte) ([]byte, error) {
	fmt.Fprintf(&c.out, "%s %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n%s\r\n", method, path, len(body), header)
	c.out.Write(body)
	if _, err := c.out.WriteTo(c.conn); err != nil {
		return nil, err
	}
	answer, err := http.ReadResponse(c.in, nil)
	if err != nil {
		return nil, err
	}
	return read(answer)
}

// read returns the body of an answer. A refusal is an error: refusals are quick and must not count.
func read(answer *http.Response) ([]byte, error) {
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode/100 != 2 {
		err = fmt.Errorf("the server answered %s: %s", answer.Status, body)
	}
	return body, err
}

// request asks for a key.
type request func(c *connection, key string, value []byte) error

func get(c *connection, key string, value []byte) error {
	body, err := c.ask("GET", "/kv/"+key, "", nil)
	return expect(body, value, err)
}

// expect returns err, or an error if got has the wrong length.
func expect(got, want []byte, err error) error {
	if err == nil && len(got) != len(want) {
		err = fmt.Errorf("the server answered %d bytes and not %d", len(got), len(want))
	}
	return err
}

func put(c *connection, key string, value []byte) error {
	_, err := c.ask("PUT", "/kv/"+key, "", value)
	return err
}

// putOnce is a put within the client's session, so it is safe to retry.
func putOnce(c *connection, key string, value []byte) error {
	if c.session == "" {
		var opened struct{ Session string }
		body, err := c.ask("POST", "/sessions", "", nil)
		if err == nil {
			err = json.Unmarshal(body, &opened)
		}
		if err != nil {
			return fmt.Errorf("open a session: %w", err)
		}
		c.session = opened.Session
	}
	c.number++
	_, err := c.ask("PUT", "/kv/"+key, fmt.Sprintf("Idempotency-Key: %s/%d\r\n", c.session, c.number), value)
	return err
}

// set is a PUT in Redis's protocol: a list of strings, each preceded by its length. The answer is
// one line, "+OK" on success.
func set(c *connection, key string, value []byte) error {
	fmt.Fprintf(&c.out, "*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n", len(key), key, len(value))
	c.out.Write(value)
	c.out.WriteString("\r\n")
	if _, err := c.out.WriteTo(c.conn); err != nil {
		return err
	}
	line, err := c.in.ReadSlice('\n')
	if err == nil && string(line) != "+OK\r\n" {
		err = fmt.Errorf("redis answered %q", line)
	}
	return err
}

// users connects n clients to the first server in urls.
type users func(ctx context.Context, b *bench, urls string, n int) take

// wired returns users that write their requests themselves.
func wired(ask request) users {
	return func(ctx context.Context, b *bench, urls string, n int) take {
		var all []*connection
		for range n {
			c := got(dial(ctx, urls))
			b.after(func() { c.conn.Close() })
			all = append(all, c)
		}
		load := b.load(n, func(_ context.Context, client int, key string) error {
			return ask(all[client], key, b.value)
		})
		return func(ctx context.Context, length time.Duration) Numbers {
			for _, c := range all {
				c.conn.SetDeadline(time.Now().Add(length + clients.Patience)) // a server that hangs until then is an error
			}
			return load(ctx, length)
		}
	}
}

// filled wraps users so that every key is written before they start.
func filled(users users) users {
	return func(ctx context.Context, b *bench, urls string, n int) take {
		c := got(dial(ctx, urls))
		defer c.conn.Close()
		for _, key := range b.keys {
			must(put(c, key, b.value))
		}
		return users(ctx, b, urls, n)
	}
}

// syncing connects users that write to step 04 and counts how many writes share a sync.
func syncing(ctx context.Context, b *bench, urls string, n int) take {
	load := wired(put)(ctx, b, urls, n)
	return func(ctx context.Context, length time.Duration) Numbers {
		var before, after struct {
			Last  float64 `json:"last_version"` // each write has a version
			Syncs float64
		}
		must(getJSON(ctx, urls+"/status", &before))
		n := load(ctx, length)
		must(getJSON(ctx, urls+"/status", &after))
		n.WritesPerSync = (after.Last - before.Last) / max(1, after.Syncs-before.Syncs)
		return n
	}
}

// exchange sends a request and returns the body of the answer.
func exchange(ctx context.Context, wire http.RoundTripper, method, url string, body []byte) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	answer, err := wire.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	return read(answer)
}

// getJSON fetches url and decodes the JSON answer.
func getJSON(ctx context.Context, url string, into any) error {
	text, err := exchange(ctx, http.DefaultTransport, http.MethodGet, url, nil)
	if err == nil {
		err = json.Unmarshal(text, into)
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", url, err)
	}
	return err
}
