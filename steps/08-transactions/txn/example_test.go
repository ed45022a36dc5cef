package txn_test

import (
	"context"
	"fmt"
	"strconv"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/txn"
)

func ExampleRun() {
	ctx := context.Background()
	store := newMemory() // or the wire.Client of a server
	fmt.Println(transfer(ctx, store, "alice", "bob", 10))
	// Output: account "alice" has 0, not 10
}

// transfer moves all of the amount or none of it, whoever else is moving money at the time.
func transfer(ctx context.Context, s txn.Store, from, to string, amount int) error {
	_, err := txn.Run(ctx, s, txn.Serializable, func(tx kv.Store) error {
		if err := add(ctx, tx, from, -amount); err != nil {
			return err
		}
		return add(ctx, tx, to, amount)
	})
	return err
}

// add changes the balance of an account. It works without a transaction too, but then others may
// change the account between its Get and its Do.
func add(ctx context.Context, s kv.Store, account string, amount int) error {
	it, err := s.Get(ctx, account)
	if err != nil {
		return err
	}
	has, err := strconv.Atoi("0" + string(it.Value)) // an absent account is empty
	switch {
	case err != nil:
		return fmt.Errorf("account %q: %w", account, err)
	case has+amount < 0:
		return fmt.Errorf("account %q has %d, not %d", account, has, -amount)
	}
	_, err = s.Do(ctx, kv.Put(account, []byte(strconv.Itoa(has+amount))))
	return err
}
