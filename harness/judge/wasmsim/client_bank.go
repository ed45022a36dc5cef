package wasmsim

import (
	"fmt"
	"slices"
	"strconv"

	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// This file holds what the clients do in stage 08: they move money between accounts, and invite write skew.

// transferMoney reads two accounts, and moves money between them if neither has changed. It deletes an
// account that has become empty.
func (c *client) transferMoney() {
	accounts := c.simulation.plan.accounts
	order := c.rng.Perm(len(accounts))
	amount := 1 + c.rng.IntN(3)
	c.get(accounts[order[0]], func(from history.Op) {
		c.get(accounts[order[1]], func(to history.Op) {
			t := &txn{If: map[string]uint64{}, Put: map[string]string{}}
			op := history.Op{Kind: history.Txn}
			for i, account := range []history.Op{from, to} {
				balance, _ := strconv.Atoi(account.Value) // an absent account is empty
				balance += []int{-amount, amount}[i]
				t.If[account.Key] = account.Version
				op.Conditions = append(op.Conditions, history.Item{Key: account.Key, Version: account.Version})
				if balance == 0 {
					t.Delete = append(t.Delete, account.Key)
				} else {
					t.Put[account.Key] = strconv.Itoa(balance)
				}
				op.Writes = append(op.Writes, history.Item{Key: account.Key, Value: t.Put[account.Key], Deleted: balance == 0})
			}
			c.runOp(op, c.withSession(command{Op: "txn", Txn: t}), func(op history.Op) {
				if all := &c.simulation.clients; op.Status == history.Done {
					all.bankTransfers++
					all.balances[from.Key] -= amount
					all.balances[to.Key] += amount
				}
				c.scheduleNext(op)
			})
		})
	})
}

// inviteWriteSkew has two clients send a transaction at the same instant. Each creates a key if the other's is
// absent, so only one may commit. A client that still has to find the leader comes late, so there are several rounds.
func (w *simulation) inviteWriteSkew() {
	const rounds = 3
	rivals := slices.DeleteFunc(slices.Clone(w.clients.all), func(c *client) bool { return c.sessionless })[:2]
	for round := range rounds {
		key := func(i int) string { return fmt.Sprintf("on-leave-%d-%d", round, i) }
		w.awaitClients(rivals, func(c *client, done func()) {
			i := slices.Index(rivals, c)
			t := &txn{If: map[string]uint64{key(1 - i): 0}, Put: map[string]string{key(i): "yes"}}
			c.runOp(curl.TxnOp(t.If, t.Put, nil), c.withSession(command{Op: "txn", Txn: t}), func(history.Op) { done() })
		})
	}
}

// checkBalances is called once every transfer has had its answer. The scan must show their sum.
func (w *simulation) checkBalances(scan history.Op) {
	found := map[string]int{}
	for _, item := range scan.Items {
		found[item.Key], _ = strconv.Atoi(item.Value) // the checker of the bank objects to other values
	}
	for _, account := range w.plan.accounts {
		if want := w.clients.balances[account]; found[account] != want {
			w.reportViolation("transfers", "at the end, %s holds %d, but the acknowledged transfers add up to %d. A transaction was lost, applied twice, or applied in spite of a conflict", describe.Quote(account), found[account], want)
			return
		}
	}
}
