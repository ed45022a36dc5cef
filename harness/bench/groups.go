package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"zeyrho/harness/lab"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/08-transactions/wire"
)

// acrossGroups compares transactions over two groups of step 08 with those within a group. Both
// sides ask the same nodes.
func acrossGroups() comparison {
	var all *partition.Client
	moves := func(name, from, to string) source {
		return func(ctx context.Context, b *bench) side {
			if all == nil {
				all = b.groups(ctx)
				b.after(func() { all = nil })
			}
			return side{name, b.load(1, func(ctx context.Context, _ int, _ string) error {
				_, err := txn.Run(ctx, all, txn.Serializable, func(tx kv.Store) error {
					return errors.Join(again(ctx, tx, from, b.value), again(ctx, tx, to, b.value))
				})
				return err
			})}
		}
	}
	return comparison{
		name: "groups-txn", unit: waits, aim: Aim{AtMost: 3}, cpus: max(1, runtime.NumCPU()/8), // shared among six nodes and their client
		what: "one client, whose transactions read and write two keys, one in each of two groups of three nodes, or both in one; p50 / p99 latency",
		ours: moves("step 08, over two groups", "a1", "z1"), bare: moves("step 08, within a group", "a1", "a2"),
	}
}

// again reads a key and writes it.
func again(ctx context.Context, tx kv.Store, key string, value []byte) error {
	_, err := tx.Get(ctx, key)
	if err == nil {
		_, err = tx.Do(ctx, kv.Put(key, value))
	}
	return err
}

// groups starts two groups and returns a client for both. Each group must know the other's ports
// before it starts. If another process has taken one by then, that is an error.
func (b *bench) groups(ctx context.Context) *partition.Client {
	port := 12_000 + 20*rand.N(900)
	all := partition.Groups{{Name: "a", At: threeFrom(port)}, {Name: "b", From: "m", At: threeFrom(port + 10)}}
	file := filepath.Join(b.files(), "groups.json")
	must(os.WriteFile(file, got(json.Marshal(all)), 0o600))
	for i, g := range all {
		b.nodes(ctx, "08-transactions", lab.Config{Port: port + 10*i, Known: true, Args: []string{"-group", g.Name, "-groups", file, "-election-timeout", "5s"}})
	}
	return got(partition.NewClient(all, func(g partition.Group) (partition.Remote, error) {
		c, err := route.Dial(g.At, replication.Leader, client.Config{Wrap: wire.Wrap, Timeout: time.Minute})
		b.after(func() { c.Close() })
		return wire.Client{Client: c}, err
	}))
}

func threeFrom(port int) string {
	return fmt.Sprintf("http://127.0.0.1:%d,http://127.0.0.1:%d,http://127.0.0.1:%d", port, port+1, port+2)
}
