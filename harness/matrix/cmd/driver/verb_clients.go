//go:build !early && !simulated

package main

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"sync"
	"time"

	"zeyrho/harness/matrix/inproc"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	"zeyrho/steps/07-failover/pipeline"
)

// runClients has clients in this process use a cluster of step 07 for a while. They carry on for
// longer if they have had fewer than -ops answers by then, or if faults are still to come: a busy
// machine takes its time. Their requests travel in shared messages, and they give up quickly.
// In the end, one client reads everything.
func runClients(c config, out io.Writer) error {
	rec := history.NewRecorder(c.header("clients", "07"))
	shared := pipeline.New()
	defer shared.Close()
	dial := func(try, timeout time.Duration) (*client.Client, error) {
		return route.Dial(c.connect, replication.Leader, client.Config{Wrap: shared.Wrap, TryTimeout: try, Timeout: timeout})
	}
	rec.Phase("faults")
	began := time.Now()
	goesOn := func() bool {
		past := time.Since(began)
		isUnfinished := rec.Counts().OK < c.ops || c.faultsPending()
		return past < c.lasts || past < 5*c.lasts && isUnfinished
	}
	var users sync.WaitGroup
	for n := range c.clients {
		patience := time.Duration(100+10*(n%20)) * time.Millisecond // some give up before others
		s, err := dial(patience, 300*time.Millisecond)
		if err != nil {
			return fmt.Errorf("driver clients: -connect: %w", err)
		}
		ask, rnd := inproc.Record(inproc.Local(s, 0), rec.Client()), rand.New(rand.NewPCG(c.seed, uint64(n)))
		users.Go(func() {
			for i := 0; goesOn(); i++ {
				op := inproc.Get(fmt.Sprint("k", rnd.IntN(c.clients)))
				if rnd.IntN(2) == 0 {
					op.Kind, op.Value = history.Put, fmt.Sprintf("%d-%d", n, i)
				}
				answered := ask(context.Background(), op).Outcome == history.OK
				for !answered && op.Kind == history.Put && goesOn() { // find out whether it happened, before another put hides that
					answered = ask(context.Background(), inproc.Get(op.Key)).Outcome == history.OK
				}
				time.Sleep(time.Duration(rnd.IntN(100)) * time.Millisecond) // a few requests are enough, if they wait for a leader together
			}
		})
	}
	users.Wait()
	if c.faultsPending() {
		return fmt.Errorf("driver clients: faults were still to come after %v", 5*c.lasts)
	}
	rec.Phase("quiet")
	last, err := dial(time.Second, 10*time.Second)
	if err != nil {
		return err
	}
	ask := inproc.Record(inproc.Local(last, 0), rec.Client())
	for i := range c.clients {
		ask(context.Background(), inproc.Get(fmt.Sprint("k", i)))
	}
	return history.Write(out, rec.History())
}
