// Command etcd runs clients of an etcd cluster, against which package bench measures step 07. It is
// a separate module, so that nothing else here depends on what etcd's client needs.
//
//	GET /?for=100ms    the clients ask for that long; the answer says how long each request took
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"zeyrho/harness/bench/clients"
)

func main() {
	endpoints := flag.String("endpoints", "http://127.0.0.1:2379", "the servers, `URL[,URL...]`")
	keys := flag.Int("keys", 1000, "use `N` keys")
	value := flag.Int("value", 100, "size of a value, in `bytes`")
	users := flag.Int("clients", 64, "run `N` clients")
	what := flag.String("ask", "put", "what they ask for: put, get (linearizable) or txn (each writes two keys\nof its own, if both are as it left them)")
	flag.Parse()
	if err := serve(strings.Split(*endpoints, ","), *keys, *value, *users, *what); err != nil {
		fmt.Fprintln(os.Stderr, "etcd:", err)
		os.Exit(1)
	}
}

// serve returns only with an error.
func serve(endpoints []string, keys, value, users int, what string) error {
	l := &load{keys: clients.Keys(keys), value: string(make([]byte, value)), versions: make([]int64, users)}
	ask := map[string]clients.Ask{"put": l.put, "get": l.get, "txn": l.txn}[what]
	if ask == nil {
		return fmt.Errorf("-ask: there is no %q", what)
	}
	if err := l.open(endpoints); err != nil {
		return err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	fmt.Printf("listening on http://%s\n", listener.Addr())
	return http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		length, err := time.ParseDuration(r.FormValue("for"))
		var answer clients.Answer
		if err == nil {
			answer, err = clients.Take(r.Context(), l.keys, ask, users, length)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		json.NewEncoder(w).Encode(answer)
	}))
}

// connections is how many connections the clients share. Any number of goroutines can use one. etcd
// answers the most requests per second with a few connections, and the fewest with one per client.
const connections = 4

// load is several clients of one etcd.
type load struct {
	connections []*clientv3.Client
	keys        []string
	value       string
	versions    []int64 // the version of each client's two transaction keys
}

// open connects to the leader, which saves the followers from forwarding, and writes every key.
func (l *load) open(endpoints []string) error {
	leader, err := find(endpoints)
	if err != nil {
		return err
	}
	for range connections {
		c, err := dial(leader)
		if err != nil {
			return err
		}
		l.connections = append(l.connections, c)
	}
	for _, key := range l.keys {
		if err := l.put(context.Background(), 0, key); err != nil {
			return err
		}
	}
	return nil
}

func dial(endpoints ...string) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: endpoints, DialTimeout: 10 * time.Second, Logger: zap.NewNop()})
}

// find waits until a server leads and returns it.
func find(endpoints []string) (leader string, err error) {
	c, err := dial(endpoints...)
	if err != nil {
		return "", err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	for ctx.Err() == nil {
		for _, e := range endpoints {
			s, err := c.Status(ctx, e)
			if err == nil && s.Leader != 0 && s.Leader == s.Header.MemberId {
				return e, nil
			}
		}
		time.Sleep(50 * time.Millisecond)
	}
	return "", errors.New("nobody leads")
}

// of returns the connection that a client uses.
func (l *load) of(client int) *clientv3.Client { return l.connections[client%len(l.connections)] }

func (l *load) put(ctx context.Context, client int, key string) error {
	_, err := l.of(client).Put(ctx, key, l.value)
	return err
}

func (l *load) txn(ctx context.Context, client int, _ string) error {
	a, b := clients.Pair(client)
	is := func(key string) clientv3.Cmp {
		return clientv3.Compare(clientv3.ModRevision(key), "=", l.versions[client])
	}
	r, err := l.of(client).Txn(ctx).If(is(a), is(b)).Then(clientv3.OpPut(a, l.value), clientv3.OpPut(b, l.value)).Commit()
	if err == nil && !r.Succeeded {
		err = fmt.Errorf("the keys of client %d are not as it left them", client)
	}
	if err == nil {
		l.versions[client] = r.Header.Revision
	}
	return err
}

func (l *load) get(ctx context.Context, client int, key string) error {
	r, err := l.of(client).Get(ctx, key)
	if err == nil && (len(r.Kvs) != 1 || len(r.Kvs[0].Value) != len(l.value)) {
		err = fmt.Errorf("%s does not have the value that was written", key)
	}
	return err
}
