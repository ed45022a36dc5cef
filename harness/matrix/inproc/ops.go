// Package inproc calls a store that is linked into this process, and records the calls in a history.
// The driver's verbs and the gateway's workloads share it.
package inproc

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strconv"

	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
)

// Ask has a store carry out op and returns the answer. Values get pad extra bytes on their way to
// the store.
//
// Like a caller that reuses its buffers, Ask scribbles over every slice that it hands over or gets
// back. A store that holds on to one of them will be found out later.
func Ask(ctx context.Context, s kv.Store, op history.Op, pad int) history.Answer {
	a := history.Answer{Outcome: history.OK, Status: history.Done}
	switch op.Kind {
	case history.Get:
		it, err := s.Get(ctx, op.Key)
		if err != nil {
			return AnswerError(err)
		}
		if !it.Exists() {
			a.Status = history.Absent
		}
		a.Value, a.Version = stripped(it.Value, pad), uint64(it.Version)
		Scribble(it.Value)
	case history.Scan:
		p, err := s.Scan(ctx, kv.Range{Prefix: op.Key, After: op.After, Limit: op.Limit})
		if err != nil {
			return AnswerError(err)
		}
		a.More = p.More
		for i, it := range p.Items {
			a.Items = append(a.Items, history.Item{Key: it.Key, Value: stripped(it.Value, pad), Version: uint64(it.Version)})
			Scribble(it.Value)
			p.Items[i] = kv.Item{Key: "?"}
		}
	default:
		c := command(op, pad)
		r, err := s.Do(ctx, c)
		Scribble(c.Value)
		return AnswerResult(r, err)
	}
	return a
}

// padded returns value followed by pad predictable bytes. Copying a long value takes time, which
// gives other goroutines a chance to interfere.
func padded(value string, pad int) []byte {
	b := append(make([]byte, 0, len(value)+pad), value...)
	for i := range pad {
		b = append(b, byte('a'+(len(value)+i)%26))
	}
	return b
}

// stripped is the reverse of padded. A torn value stays as it is, so no checker will mistake it for
// a value that was written.
func stripped(b []byte, pad int) string {
	value := string(b[:max(0, len(b)-pad)])
	if !bytes.Equal(padded(value, pad), b) {
		return string(b)
	}
	return value
}

// command returns the command for op, with its own copy of the value.
func command(op history.Op, pad int) kv.Command {
	c := kv.Delete(op.Key)
	if op.Kind == history.Put {
		c = kv.Put(op.Key, padded(op.Value, pad))
	}
	if op.If != nil {
		c = c.IfVersion(kv.Version(*op.If))
	}
	return c
}

// AnswerError returns the answer of an operation that has ended with err.
func AnswerError(err error) history.Answer {
	if errors.Is(err, kv.ErrUnknown) {
		return history.Answer{Outcome: history.Unknown, Error: err.Error()}
	}
	return history.Answer{Outcome: history.Fail, Error: err.Error()}
}

// AnswerResult returns the answer of a write.
func AnswerResult(r kv.Result, err error) history.Answer {
	if err != nil {
		return AnswerError(err)
	}
	status := map[kv.Status]history.Status{kv.Done: history.Done, kv.Conflict: history.Conflict, kv.NotFound: history.Absent}
	return history.Answer{Outcome: history.OK, Status: status[r.Status], Version: uint64(r.Version)}
}

// Find returns the item for key. If items lack that key, the item is absent.
func Find(items []kv.Item, key string) kv.Item {
	if i := slices.IndexFunc(items, func(it kv.Item) bool { return it.Key == key }); i >= 0 {
		return items[i]
	}
	return kv.Item{Key: key}
}

// Scribble overwrites b, all the way to its capacity.
func Scribble(b []byte) {
	b = b[:cap(b)]
	copy(b, bytes.Repeat([]byte("?"), len(b)))
}

// Asker is a way to get an operation done: in this process or in another.
type Asker func(context.Context, history.Op) history.Answer

// Local returns an Asker for a store in this process. For pad, see Ask.
func Local(s kv.Store, pad int) Asker {
	return func(ctx context.Context, op history.Op) history.Answer { return Ask(ctx, s, op, pad) }
}

// Recorded does an operation and writes it down.
type Recorded func(context.Context, history.Op) history.Op

// Record wraps ask so that client records every operation. The result is not safe for concurrent
// use.
func Record(ask Asker, client *history.Client) Recorded {
	return func(ctx context.Context, op history.Op) history.Op {
		call := client.Begin(op)
		return call.End(ask(ctx, op))
	}
}

// failure returns an error if the store did not carry out op.
func failure(op history.Op) error {
	if op.Outcome == history.OK {
		return nil
	}
	return errors.New(op.Error)
}

// Increment adds one to the number in key, as kv.Update would: it retries until no other write gets
// in between.
func Increment(do Recorded, key string) error {
	for {
		old := do(context.Background(), Get(key))
		if old.Outcome != history.OK {
			return failure(old)
		}
		op := do(context.Background(), When(Put(key, OneMore(old.Value)), old.Version))
		if op.Outcome != history.OK || op.Status != history.Conflict {
			return failure(op)
		}
	}
}

// OneMore adds one to a decimal number. An empty value counts as 0.
func OneMore(value string) string {
	n, _ := strconv.Atoi(value)
	return strconv.Itoa(n + 1)
}

// Get returns the operation that reads key.
func Get(key string) history.Op { return history.Op{Kind: history.Get, Key: key} }

// Put returns the operation that writes value to key.
func Put(key, value string) history.Op { return history.Op{Kind: history.Put, Key: key, Value: value} }

// Remove returns the operation that deletes key.
func Remove(key string) history.Op { return history.Op{Kind: history.Delete, Key: key} }

// Scan returns the operation that lists the keys with prefix.
func Scan(prefix string) history.Op { return history.Op{Kind: history.Scan, Key: prefix} }

// When returns op with the condition that its key is at version.
func When(op history.Op, version uint64) history.Op {
	op.If = &version
	return op
}
