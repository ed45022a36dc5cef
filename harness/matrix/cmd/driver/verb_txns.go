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

	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	"zeyrho/steps/08-transactions/txn"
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
		work, look = (*txnWorker).transfer, (*txnWorker).scanAccounts
	case "both":
		work, look = (*txnWorker).doEither, (*txnWorker).lookAtBoth
	}
	rec := history.NewRecorder(c.header("txns", "08"))
	dial := func(n int, patience time.Duration) (u *txnWorker, err error) {
		u = &txnWorker{recorder: rec.Client(), rng: rand.New(rand.NewPCG(c.seed, uint64(n)))}
		if c.groups != "" {
			u.transactional, err = dialGroups(c.groups, max(patience, 3*time.Second), u.rng, n < c.clients)
		} else {
			u.transactional, err = dialTxn(c.connect, client.Config{TryTimeout: patience / 3, Timeout: patience})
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
	u.rng.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	fresh, _ := dialTxn(strings.Join(nodes, ","), client.Config{TryTimeout: txnPatience / 3, Timeout: txnPatience}) // u has dialled the same nodes
	defer fresh.Close()
	look(&txnWorker{transactional: fresh, recorder: u.recorder, rng: u.rng}, ctx)
}

// txnWorker is a client that records everything it does.
type txnWorker struct {
	transactional
	recorder *history.Client
	rng      *rand.Rand
}

// transactional is a cluster, or several groups.
type transactional interface {
	kv.Store
	txn.Store
}

func (u *txnWorker) doEither(ctx context.Context) history.Op {
	if u.rng.IntN(2) == 0 {
		return u.transfer(ctx)
	}
	return u.append(ctx)
}

func (u *txnWorker) lookAtBoth(ctx context.Context) {
	u.scanAccounts(ctx)
	u.readLists(ctx)
	record(local(u, 0), u.recorder)(ctx, get(list(u.rng.IntN(lists))))
}

// scanAccounts scans like a client of step 03, which knows nothing of transactions.
func (u *txnWorker) scanAccounts(ctx context.Context) {
	record(local(u, 0), u.recorder)(ctx, scan("acct-"))
}

// transfer moves money from one account to another. Every account starts at zero and may go
// negative, so the total is always zero.
func (u *txnWorker) transfer(ctx context.Context) history.Op {
	from, amount := u.rng.IntN(4), 1+u.rng.IntN(5)
	to := (from + 1 + u.rng.IntN(3)) % 4
	return u.transact(ctx, func(tx *recordedTx) {
		add := func(account, amount int) {
			key := fmt.Sprint("acct-", account)
			n, _ := strconv.Atoi(tx.read(key))
			tx.write(key, strconv.Itoa(n+amount))
		}
		add(from, -amount)
		add(to, amount)
	})
}

const lists = 8

// list returns the key of a list. Half of them come before the accounts, and half after them.
func list(n int) string { return []string{"a", "z"}[n%2] + strconv.Itoa(n) }

func (u *txnWorker) readLists(ctx context.Context) {
	u.transact(ctx, func(tx *recordedTx) {
		for i := range lists {
			tx.read(list(i))
		}
	})
}

// append appends to some lists and reads others.
func (u *txnWorker) append(ctx context.Context) history.Op {
	who := u.rng.Perm(lists)[:1+u.rng.IntN(4)]
	return u.transact(ctx, func(tx *recordedTx) {
		number := fmt.Sprint(" ", u.rng.Uint32()) // different each time, so that a read shows whose write it saw
		for i, n := range who {
			key := list(n)
			if old := tx.read(key); i%2 == 0 {
				tx.write(key, strings.TrimSpace(old+number))
			}
		}
	})
}

// transact runs f in a transaction, at a random level. Every attempt that has to begin again is
// recorded as a conflict: it must have had no effect.
func (u *txnWorker) transact(ctx context.Context, f func(*recordedTx)) history.Op {
	var tx *recordedTx
	var call *history.Call
	end := func(r kv.Result, err error) history.Op {
		a := answerResult(r, err)
		a.Items, a.Writes = tx.reads, tx.writes
		return call.End(a)
	}
	level := txn.Level(u.rng.IntN(2))
	v, err := txn.Run(ctx, u, level, func(x kv.Store) error {
		if call != nil {
			end(kv.Result{Status: kv.Conflict}, nil)
		}
		tx, call = &recordedTx{ctx: ctx, Store: x}, u.recorder.Begin(history.Op{Kind: history.Txn, Level: map[txn.Level]string{txn.Snapshot: "snapshot"}[level]})
		f(tx)
		return tx.err
	})
	return end(kv.Result{Status: kv.Done, Version: v}, err)
}

// recordedTx is a transaction that notes its reads, its writes and its first error. The caller must write
// each key at most once, and not read it afterwards.
type recordedTx struct {
	kv.Store
	ctx           context.Context
	reads, writes []history.Item
	err           error
}

func (tx *recordedTx) read(key string) string {
	if tx.err != nil {
		return ""
	}
	var it kv.Item
	if it, tx.err = tx.Get(tx.ctx, key); tx.err != nil {
		return ""
	}
	tx.reads = append(tx.reads, history.Item{Key: key, Value: string(it.Value), Version: uint64(it.Version)})
	return string(it.Value)
}

func (tx *recordedTx) write(key, value string) {
	if tx.err == nil {
		tx.writes = append(tx.writes, history.Item{Key: key, Value: value})
		_, tx.err = tx.Do(tx.ctx, kv.Put(key, []byte(value)))
	}
}

// dialTxn returns a client of the nodes of step 08 at an address, URL[,URL...].
func dialTxn(address string, c client.Config) (wire.Client, error) {
	c.Wrap = wire.Wrap
	kvClient, err := route.Dial(address, replication.Leader, c)
	return wire.Client{Client: kvClient}, err
}
