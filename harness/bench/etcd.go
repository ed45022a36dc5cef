package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/bench/clients"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/gocmd"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/pipeline"
	"zeyrho/steps/08-transactions/mvcc"
)

// sharing returns users that share their messages to the leader of step 07 or 08. Like etcd's,
// their writes carry no request numbers, so a retry may be applied twice.
func sharing(what string) users {
	return filled(func(_ context.Context, b *bench, urls string, n int) take {
		leader, _, _ := strings.Cut(urls, ",")
		wire := pipeline.New()
		b.after(wire.Close)
		return b.load(n, map[string]clients.Ask{
			"put": func(ctx context.Context, _ int, key string) error {
				_, err := exchange(ctx, wire, http.MethodPut, leader+"/kv/"+key, b.value)
				return err
			},
			"get": func(ctx context.Context, _ int, key string) error {
				value, err := exchange(ctx, wire, http.MethodGet, leader+"/kv/"+key, nil)
				return expect(value, b.value, err)
			},
			"txn": b.transactions(n, func(ctx context.Context, _ int, txn []byte) (kv.Version, error) {
				text, err := exchange(ctx, wire, http.MethodPost, leader+"/txn", txn)
				if err != nil {
					return 0, err
				}
				var done struct{ Version kv.Version }
				err = json.Unmarshal(text, &done)
				return done.Version, err
			}),
		}[what])
	})
}

// ordinary returns users with the client that the shell uses: each has a session, and a connection
// of its own unless share is set.
func ordinary(what string, share bool) users {
	return filled(func(_ context.Context, b *bench, urls string, n int) take {
		var config client.Config
		if share {
			shared := pipeline.New()
			b.after(shared.Close)
			config.Wrap = shared.Wrap
		}
		return b.routed(what, urls, n, replication.Leader, config)
	})
}

// transactions returns the work of n clients, each of which writes its two keys if both are as it
// left them. commit sends a transaction and returns its version.
func (b *bench) transactions(n int, commit func(ctx context.Context, client int, txn []byte) (kv.Version, error)) clients.Ask {
	versions := make([]kv.Version, n)
	return func(ctx context.Context, client int, _ string) error {
		one, two := clients.Pair(client)
		v := versions[client]
		txn, err := json.Marshal(mvcc.Txn{If: map[string]kv.Version{one: v, two: v}, Put: map[string]mvcc.Value{one: b.value, two: b.value}})
		if err != nil {
			return err
		}
		versions[client], err = commit(ctx, client, txn)
		return err
	}
}

// etcd returns a side made of three etcd nodes and a separate process for their clients.
func etcd(what string, n int) source {
	return func(ctx context.Context, b *bench) side {
		users, server := buildEtcd(ctx)
		_, address := b.serve(ctx, real.Spec{Name: "etcd's clients", Path: users, Args: []string{
			"-endpoints", b.startEtcd(ctx, server), "-keys", strconv.Itoa(b.Keys), "-value", strconv.Itoa(b.Value),
			"-ask", what, "-clients", strconv.Itoa(n),
		}})
		return side{"etcd " + version(ctx, server) + ", three nodes", func(ctx context.Context, length time.Duration) Numbers {
			var found clients.Answer
			must(getJSON(ctx, fmt.Sprintf("http://%s/?for=%v", address, length), &found))
			return summary(found)
		}}
	}
}

// startEtcd starts three nodes and returns their client URLs. They sync and make snapshots with
// etcd's default settings.
func (b *bench) startEtcd(ctx context.Context, path string) (endpoints string) {
	reserve := func() string { return "http://" + b.reserveAddress(ctx) }
	ours := []string{reserve(), reserve(), reserve()}
	peers := []string{reserve(), reserve(), reserve()}
	for i := range ours {
		name := fmt.Sprintf("n%d", i+1)
		b.run(real.Spec{Name: "etcd " + name, Path: path, Args: []string{
			"--name", name, "--data-dir", "data", "--log-level", "error",
			"--listen-client-urls", ours[i], "--advertise-client-urls", ours[i],
			"--listen-peer-urls", peers[i], "--initial-advertise-peer-urls", peers[i],
			"--initial-cluster", fmt.Sprintf("n1=%s,n2=%s,n3=%s", peers[0], peers[1], peers[2]),
		}})
	}
	return strings.Join(ours, ",")
}

// buildEtcd builds etcd and the program that uses etcd's own client. They live in a separate
// module. The first build has to download it and takes a minute or more.
func buildEtcd(ctx context.Context) (users, server string) {
	root := got(real.Root("."))
	dir := filepath.Join(root, ".build", "etcd")
	out, err := gocmd.In(filepath.Join(root, "harness/bench/etcd")).Run(ctx, "build", "-buildvcs=false", "-o", dir+"/", "./...")
	if err != nil && ctx.Err() == nil {
		lines := strings.Split(strings.TrimSpace(out), "\n")
		err = fmt.Errorf("%w: etcd cannot be built, which needs the network the first time: %s", errSkipped, lines[len(lines)-1])
	}
	must(err)
	return filepath.Join(dir, "etcd"), filepath.Join(dir, "server")
}
