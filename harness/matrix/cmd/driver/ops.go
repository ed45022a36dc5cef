package main

import (
	"bytes"
	"context"
	"errors"
	"strconv"

	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
)

// ask has a store carry out op and returns the answer. Values get pad extra bytes on their way to
// the store.
//
// Like a caller that reuses its buffers, ask scribbles over every slice that it hands over or gets
// back. A store that holds on to one of them will be found out later.
func ask(ctx context.Context, s kv.Store, op history.Op, pad int) history.Answer {
	a := history.Answer{Outcome: history.OK, Status: history.Done}
	switch op.Kind {
	case history.Get:
		it, err := s.Get(ctx, op.Key)
		if err != nil {
			return answerError(err)
		}
		if !it.Exists() {
			a.Status = history.Absent
		}
		a.Value, a.Version = stripped(it.Value, pad), uint64(it.Version)
		scribble(it.Value)
	case history.Scan:
		p, err := s.Scan(ctx, kv.Range{Prefix: op.Key, After: op.After, Limit: op.Limit})
		if err != nil {
			return answerError(err)
		}
		a.More = p.More
		for i, it := range p.Items {
			a.Items = append(a.Items, history.Item{Key: it.Key, Value: stripped(it.Value, pad), Version: uint64(it.Version)})
			scribble(it.Value)
			p.Items[i] = kv.Item{Key: "?"}
		}
	default:
		c := command(op, pad)
		r, err := s.Do(ctx, c)
		scribble(c.Value)
		return answerResult(r, err)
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

func answerError(err error) history.Answer {
	if errors.Is(err, kv.ErrUnknown) {
		return history.Answer{Outcome: history.Unknown, Error: err.Error()}
	}
	return history.Answer{Outcome: history.Fail, Error: err.Error()}
}

func answerResult(r kv.Result, err error) history.Answer {
	if err != nil {
		return answerError(err)
	}
	status := map[kv.Status]history.Status{kv.Done: history.Done, kv.Conflict: history.Conflict, kv.NotFound: history.Absent}
	return history.Answer{Outcome: history.OK, Status: status[r.Status], Version: uint64(r.Version)}
}

// scribble overwrites b, all the way to its capacity.
func scribble(b []byte) {
	b = b[:cap(b)]
	copy(b, bytes.Repeat([]byte("?"), len(b)))
}

// asker is a way to get an operation done: in this process or in another.
type asker func(context.Context, history.Op) history.Answer

// local returns an asker for a store in this process. For pad, see ask.
func local(s kv.Store, pad int) asker {
	return func(ctx context.Context, op history.Op) history.Answer { return ask(ctx, s, op, pad) }
}

// recorded does an operation and writes it down.
type recorded func(context.Context, history.Op) history.Op

// record wraps ask so that client records every operation. The result is not safe for concurrent
// use.
func record(ask asker, client *history.Client) recorded {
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

// increment adds one to the number in key, as kv.Update would: it retries until no other write gets
// in between.
func increment(do recorded, key string) error {
	for {
		old := do(context.Background(), get(key))
		if old.Outcome != history.OK {
			return failure(old)
		}
		op := do(context.Background(), when(put(key, oneMore(old.Value)), old.Version))
		if op.Outcome != history.OK || op.Status != history.Conflict {
			return failure(op)
		}
	}
}

// oneMore adds one to a decimal number. An empty value counts as 0.
func oneMore(value string) string {
	n, _ := strconv.Atoi(value)
	return strconv.Itoa(n + 1)
}

func get(key string) history.Op { return history.Op{Kind: history.Get, Key: key} }

func put(key, value string) history.Op { return history.Op{Kind: history.Put, Key: key, Value: value} }

func remove(key string) history.Op { return history.Op{Kind: history.Delete, Key: key} }

func scan(prefix string) history.Op { return history.Op{Kind: history.Scan, Key: prefix} }

func when(op history.Op, version uint64) history.Op {
	op.If = &version
	return op
}
