package wire_test

import (
	"context"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/08-transactions/wire"
)

func ExampleClient() {
	ctx := context.Background()
	c, err := route.Dial("http://127.0.0.1:7008", replication.Leader, client.Config{Wrap: wire.Wrap})
	if err != nil {
		panic(err)
	}
	fmt.Println(txn.Run(ctx, wire.Client{Client: c}, txn.Serializable, func(tx kv.Store) error {
		it, err := tx.Get(ctx, "alice")
		if err == nil {
			_, err = tx.Do(ctx, kv.Put("bob", it.Value))
		}
		return err
	}))
}
