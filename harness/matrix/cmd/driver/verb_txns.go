//go:build !early

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"zeyrho/harness/matrix/inproc"
	"zeyrho/harness/matrix/inproc/txns"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	"zeyrho/steps/08-transactions/wire"
)

// runTxns has clients complete -ops transactions on a cluster of step 08, or on several groups,
// whatever happens to the nodes, and at least one after the last fault. The clients give up quickly
// on each transaction, so they do not always learn its outcome. Half of them also read everything,
// and one of those at any node. In the end, one client reads everything alone.
func runTxns(c config, out io.Writer) error {
	work, look := (*txnWorker).append, (*txnWorker).readLists
	switch c.what {
	case "transfers":
		work, look = (*txnWorker).transfer, (*txnWorker).ScanAccounts
	case "both":
		work, look = (*txnWorker).doEither, (*txnWorker).lookAtBoth
	}
	rec := history.NewRecorder(c.header("txns", "08"))
	dial := func(n int, patience time.Duration) (u *txnWorker, err error) {
		u = &txnWorker{txns.Client{Recorder: rec.Client(), Rand: rand.New(rand.NewPCG(c.seed, uint64(n)))}}
		if c.groups != "" {
			u.Store, err = dialGroups(c.groups, max(patience, 3*time.Second), u.Rand, n < c.clients)
		} else {
			u.Store, err = dialTxn(c.connect, client.Config{TryTimeout: patience / 3, Timeout: patience})
		}
		return u, err
	}
	rec.Phase("faults")
	var done atomic.Int64
	var outlasted atomic.Bool // a transaction that began after the last fault is done
	ctx, cancel := context.WithTimeout(context.Background(), c.lasts)
	defer cancel()
	all, ctx := errgroup.WithContext(ctx)
	for n := range c.clients {
		u, err := dial(n, txnPatience)
		if err != nil {
			return fmt.Errorf("driver txns: -connect: %w", err)
		}
		all.Go(func() error {
			for (done.Load() < int64(c.ops) || !outlasted.Load()) && ctx.Err() == nil {
				isAfterFaults := !c.faultsPending()
				switch {
				case n == 0 && c.groups == "":
					u.lookAsNewcomer(ctx, c.connect, look)
				case n%2 == 0:
					look(u, ctx)
				}
				if op := work(u, ctx); op.Outcome == history.OK {
					done.Add(1)
					outlasted.CompareAndSwap(false, isAfterFaults)
				}
			}
			return ctx.Err()
		})
	}
	if err := all.Wait(); err != nil {
		return fmt.Errorf("driver txns: %d of %d transactions were done after %v (one of them after the last fault: %t): %w", done.Load(), c.ops, c.lasts, outlasted.Load(), err)
	}
	rec.Phase("quiet")
	last, err := dial(c.clients, 10*time.Second)
	look(last, context.Background())
	return errors.Join(err, history.Write(out, rec.History()))
}

// txnPatience is how long a client waits during the faults.
const txnPatience = 600 * time.Millisecond

// lookAsNewcomer calls look with a new client, which asks a random node first. Any other client soon knows
// the leader. Only a newcomer asks a follower, which has seldom heard of the commit that u has just made.
func (u *txnWorker) lookAsNewcomer(ctx context.Context, addresses string, look func(*txnWorker, context.Context)) {
	nodes := strings.Split(addresses, ",")
	u.Rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	fresh, _ := dialTxn(strings.Join(nodes, ","), client.Config{TryTimeout: txnPatience / 3, Timeout: txnPatience}) // u has dialled the same nodes
	defer fresh.Close()
	look(&txnWorker{txns.Client{Store: fresh, Recorder: u.Recorder, Rand: u.Rand}}, ctx)
}

// txnWorker is a client with the transactions of this verb.
type txnWorker struct{ txns.Client }

func (u *txnWorker) doEither(ctx context.Context) history.Op {
	if u.Rand.IntN(2) == 0 {
		return u.transfer(ctx)
	}
	return u.append(ctx)
}

func (u *txnWorker) lookAtBoth(ctx context.Context) {
	u.ScanAccounts(ctx)
	u.readLists(ctx)
	inproc.Record(inproc.Local(u, 0), u.Recorder)(ctx, inproc.Get(list(u.Rand.IntN(lists))))
}

// transfer moves money from one account to another. Every account starts at zero and may go
// negative, so the total is always zero.
func (u *txnWorker) transfer(ctx context.Context) history.Op {
	from, amount := u.Rand.IntN(4), 1+u.Rand.IntN(5)
	to := (from + 1 + u.Rand.IntN(3)) % 4
	return u.Transact(ctx, func(tx *txns.Tx) {
		add := func(account, amount int) {
			key := fmt.Sprint("acct-", account)
			n, _ := strconv.Atoi(tx.Read(key))
			tx.Write(key, strconv.Itoa(n+amount))
		}
		add(from, -amount)
		add(to, amount)
	})
}

const lists = 8

// list returns the key of a list. Half of them come before the accounts, and half after them.
func list(n int) string { return []string{"a", "z"}[n%2] + strconv.Itoa(n) }

func (u *txnWorker) readLists(ctx context.Context) {
	u.Transact(ctx, func(tx *txns.Tx) {
		for i := range lists {
			tx.Read(list(i))
		}
	})
}

// append appends to some lists and reads others.
func (u *txnWorker) append(ctx context.Context) history.Op {
	who := u.Rand.Perm(lists)[:1+u.Rand.IntN(4)]
	return u.Transact(ctx, func(tx *txns.Tx) {
		number := fmt.Sprint(" ", u.Rand.Uint32()) // different each time, so that a read shows whose write it saw
		for i, n := range who {
			key := list(n)
			if old := tx.Read(key); i%2 == 0 {
				tx.Write(key, strings.TrimSpace(old+number))
			}
		}
	})
}

// dialTxn returns a client of the nodes of step 08 at an address, URL[,URL...].
func dialTxn(address string, c client.Config) (wire.Client, error) {
	c.Wrap = wire.Wrap
	kvClient, err := route.Dial(address, replication.Leader, c)
	return wire.Client{Client: kvClient}, err
}
