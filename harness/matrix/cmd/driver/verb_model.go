package main

import (
	"context"
	"errors"
	"io"

	"zeyrho/harness/matrix/inproc"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/store"
)

// runModel tries every operation of step 01, from one goroutine.
func runModel(c config, out io.Writer) error {
	rec := history.NewRecorder(c.header("model", "01"))
	rec.Phase("warm-up")
	s := store.Open()
	u := newWorker(c, 1, inproc.Record(inproc.Local(s, 0), rec.Client()))
	u.Odd = true
	err := model(c, s, u)
	return errors.Join(err, history.Write(out, rec.History()))
}

func model(c config, s kv.Store, u *inproc.Worker) (err error) {
	defer recoverViolation(&err)
	for range c.ops {
		if err := u.Ask(u.Next()); err != nil {
			return refusal(err)
		}
		key := userKeys[u.Rand.IntN(len(userKeys))]
		it, err := s.Get(context.Background(), key)
		need(err == nil, "get %q: %v", key, err)
		need(it.Exists() == (it.Value != nil), "get %q: Exists says %v, but the version is %d and the value is %#v. A key that exists has a value that is not nil, even if it is empty; an absent key has nil", key, it.Exists(), it.Version, it.Value)
	}
	return nil
}
