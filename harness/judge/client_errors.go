package judge

import (
	"context"
	"fmt"
	"net/http"
	"path"
	"strings"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/lazyregexp"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
)

// adaptedStore is step 03's client on top of a protocolAdapter. The adapter steers that client with answers
// that it makes up, and no error may quote those as the store's.
type adaptedStore struct {
	*client.Client
	adapter *protocolAdapter
}

// Get implements kv.Store.
func (s adaptedStore) Get(ctx context.Context, key string) (kv.Item, error) {
	item, err := s.Client.Get(ctx, key)
	return item, s.correct(err)
}

// Do implements kv.Store.
func (s adaptedStore) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	result, err := s.Client.Do(ctx, c)
	return result, s.correct(err)
}

// Scan implements kv.Store.
func (s adaptedStore) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	page, err := s.Client.Scan(ctx, r)
	return page, s.correct(err)
}

// quotedRefusal matches the part of an error in which step 03's client quotes an answer.
var quotedRefusal = lazyregexp.New(`the server says: .*\(\d{3} [^()]*\)`)

// correct returns err, with what has happened in place of any answer that it quotes.
func (s adaptedStore) correct(err error) error {
	actual := s.adapter.actual
	s.adapter.actual = ""
	if err == nil || actual == "" {
		return err
	}
	quoted := quotedRefusal().FindString(err.Error())
	if quoted == "" {
		return err
	}
	return rewordedError{err, strings.Replace(err.Error(), quoted, actual, 1)}
}

// rewordedError is an error with another text.
type rewordedError struct {
	err  error
	text string
}

func (e rewordedError) Error() string { return e.text }
func (e rewordedError) Unwrap() error { return e.err }

// describeRefusal says what the store has answered to r. Only the store's own words are in quotes.
func (t *protocolAdapter) describeRefusal(r *http.Request, status int, body string) string {
	text := strings.TrimSpace(fmt.Sprintf("your store answered %d %s", status, http.StatusText(status)))
	if body != "" {
		text += fmt.Sprintf(", with the body %q", describe.Excerpt(body))
	}
	key := r.Header.Get("Idempotency-Key")
	if key == "" || status != http.StatusGone && status != http.StatusConflict {
		return text
	}

	text += ". The request had Idempotency-Key: " + describe.Excerpt(key)
	if status == http.StatusGone {
		return text + ". In the protocol, 410 means that " + cause.ForgottenSession
	}
	if path.Dir(t.acceptedKey) == path.Dir(key) {
		text += ", and the session's last request to get a normal answer had " + describe.Excerpt(t.acceptedKey)
	}
	return text + ". In the protocol, 409 is for a number lower than the session's latest"
}
