package readersim

import (
	"strconv"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/text/describe"
)

// This file holds what the clients do in stage 08: they move money between accounts.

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
