package cast

import (
	"context"
	"fmt"
	"strings"

	"zeyrho/steps/01-map/kv"
)

// Request is something that a client asks of a store.
type Request struct {
	Words string // as one would type it into the shell
	Send  func(context.Context) (answer string, err error)
}

// Book returns the command that gives a seat to a client, if the seat is free.
func Book(seat, client string) kv.Command { return kv.Put(seat, []byte(client)).IfAbsent() }

// Write returns the request that passes c to do, which is usually a store's Do.
func Write(do func(context.Context, kv.Command) (kv.Result, error), c kv.Command) Request {
	return Request{words(c), func(ctx context.Context) (string, error) {
		r, err := do(ctx, c)
		return Outcome(r), err
	}}
}

// Outcome puts the result of a command into words.
func Outcome(r kv.Result) string {
	switch r.Status {
	case kv.Done:
		return fmt.Sprintf("ok, version %d", r.Version)
	case kv.Conflict:
		return fmt.Sprintf("conflict: the key is at version %d", r.Version)
	case 0:
		return "an empty result"
	}
	return r.Status.String()
}

func words(c kv.Command) string {
	var text string
	switch c.Op {
	case kv.OpPut:
		text = fmt.Sprintf("put %s %s", c.Key, c.Value)
	case kv.OpDelete:
		text = "delete " + c.Key
	default: // a command that a reader has added
		text = fmt.Sprintf("op %d %s %s", c.Op, c.Key, c.Value)
	}

	switch {
	case !c.If.Checked:
		return text
	case c.If.Version == 0:
		return text + " if absent"
	}
	return fmt.Sprintf("%s if %d", text, c.If.Version)
}

// Get returns the request that reads a key.
func Get(s kv.Store, key string) Request {
	return Request{"get " + key, func(ctx context.Context) (string, error) {
		it, err := s.Get(ctx, key)
		if !it.Exists() {
			return "not found", err
		}
		return fmt.Sprintf("%q, version %d", it.Value, it.Version), err
	}}
}

// Scan returns the request that lists one page of keys.
func Scan(s kv.Store, r kv.Range) Request {
	text := "scan " + r.Prefix
	if r.After != "" {
		text += " after " + r.After
	}
	if r.Limit != 0 {
		text += fmt.Sprintf(" limit %d", r.Limit)
	}
	return Request{text, func(ctx context.Context) (string, error) {
		page, err := s.Scan(ctx, r)
		var keys []string
		for _, it := range page.Items {
			keys = append(keys, it.Key)
		}
		list := "[" + strings.Join(keys, " ") + "]"
		if page.More {
			return list + " (more pages)", err
		}
		return list + " (last page)", err
	}}
}
