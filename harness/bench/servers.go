package bench

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"zeyrho/harness/bench/clients"
	"zeyrho/harness/lab"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/ports"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
)

// server is a server or a cluster, together with its users.
type server struct {
	name  string
	start func(ctx context.Context, b *bench) (urls string)
	users users
}

// with returns a side with n users; 0 means Options.Connections.
func (s server) with(n int) source {
	return func(ctx context.Context, b *bench) side {
		return side{s.name, s.users(ctx, b, s.start(ctx, b), cmp.Or(n, b.Connections))}
	}
}

// serving holds the flags that make a step serve on an empty directory.
var serving = []string{"-serve", "-listen", "127.0.0.1:0", "-dir", "data"}

func bareServer(users users) server {
	return server{"bare net/http", program("harness/bench/bare"), users}
}

func step03(users users) server {
	return server{"step 03", program("steps/03-server", serving[:3]...), users}
}

func step04(users users, args ...string) server {
	return server{strings.Join(append([]string{"step 04"}, args...), " "), program("steps/04-journal", append(serving, args...)...), users}
}

// program starts a program of this repository that serves.
func program(pkg string, args ...string) func(context.Context, *bench) string {
	return func(ctx context.Context, b *bench) string {
		_, address := b.serve(ctx, real.Spec{Name: pkg, Path: build(ctx, pkg), Args: args})
		return "http://" + address
	}
}

// build builds a program of this repository and returns its path.
func build(ctx context.Context, pkg string) (path string) {
	return got(real.Builder{Root: got(real.Root("."))}.Build(ctx, pkg))[pkg]
}

// run starts a program in an empty directory. It ends with the comparison.
func (b *bench) run(s real.Spec) *real.Process {
	s.Dir = b.files()
	p := got(b.world.Start(s))
	b.after(func() { p.Kill() })
	return p
}

// serve starts a program and returns when it is listening.
func (b *bench) serve(ctx context.Context, s real.Spec) (p *real.Process, address string) {
	p = b.run(s)
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	return p, got(p.Listening(ctx))
}

// cluster starts three nodes of a step. The first leads.
func cluster(step string, args ...string) func(context.Context, *bench) string {
	return func(ctx context.Context, b *bench) string {
		return strings.Join(b.nodes(ctx, step, lab.Config{Args: args}).URLs(), ",")
	}
}

// nodes starts nodes of a step on empty directories.
func (b *bench) nodes(ctx context.Context, step string, c lab.Config) *lab.Cluster {
	c.Program, c.Dir = build(ctx, "steps/"+step), b.files()
	c.Log = slog.New(slog.NewTextHandler(io.Discard, nil)) // the load reports it if nobody answers
	nodes := got(lab.Start(ctx, c))
	b.after(func() { nodes.Close() }) // Close resorts to SIGKILL if need be
	return nodes
}

// writers write with the client of step 05.
func writers(_ context.Context, b *bench, urls string, n int) take {
	return b.routed("put", urls, n, replication.Leader, client.Config{})
}

// readers returns users that read with the client of step 05.
func readers(level replication.Level) users {
	return func(ctx context.Context, b *bench, urls string, n int) take {
		c := got(route.Dial(urls, level, client.Config{}))
		defer c.Close()
		for _, key := range b.keys {
			got(c.Do(ctx, kv.Put(key, b.value)))
		}
		it, err := c.Get(ctx, b.keys[len(b.keys)-1]) // waits, at the level session
		must(expect(it.Value, b.value, err))
		return b.routed("get", urls, n, level, client.Config{})
	}
}

// follower connects users that read from a follower, at the level session.
func follower(ctx context.Context, b *bench, urls string, n int) take {
	_, followers, _ := strings.Cut(urls, ",")
	return readers(replication.Session)(ctx, b, followers, n)
}

// routed returns a take in which n clients of a cluster each ask for what: a put, a get or a txn.
// They are closed with the comparison.
func (b *bench) routed(what, urls string, n int, level replication.Level, config client.Config) take {
	var all []*client.Client
	for range n {
		c := got(route.Dial(urls, level, config))
		b.after(c.Close)
		all = append(all, c)
	}
	return b.load(n, map[string]clients.Ask{
		"put": func(ctx context.Context, i int, key string) error {
			_, err := all[i].Do(ctx, kv.Put(key, b.value))
			return err
		},
		"get": func(ctx context.Context, i int, key string) error {
			it, err := all[i].Get(ctx, key)
			return expect(it.Value, b.value, err)
		},
		"txn": b.transactions(n, func(ctx context.Context, i int, txn []byte) (kv.Version, error) {
			return all[i].Change(ctx, "/txn", txn)
		}),
	}[what])
}

// appended connects users that append each value to a file and sync it before they put it.
func appended(ctx context.Context, b *bench, urls string, n int) take {
	f := got(os.Create(filepath.Join(b.files(), "file")))
	b.after(func() { f.Close() })
	return wired(func(c *connection, key string, value []byte) error {
		if err := appendSync(f, value); err != nil {
			return err
		}
		return put(c, key, value)
	})(ctx, b, urls, n)
}

// redis is a side that syncs before it answers. It never rewrites its log or takes a snapshot,
// since step 04 does neither.
func redis(ctx context.Context, b *bench) side {
	path, err := exec.LookPath("redis-server")
	if err != nil {
		must(fmt.Errorf("%w: redis-server is not installed", errSkipped))
	}
	address := b.reserveAddress(ctx)
	_, port, _ := net.SplitHostPort(address)
	process := b.run(real.Spec{Name: "redis-server", Path: path, Args: []string{
		"--port", port, "--bind", "127.0.0.1", "--save", "",
		"--appendonly", "yes", "--appendfsync", "always", "--auto-aof-rewrite-percentage", "0",
	}})
	ready, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	got(process.WaitLine(ready, regexp.MustCompile("Ready to accept connections")))
	return side{"Redis " + version(ctx, path) + ", appendfsync always", wired(set)(ctx, b, address, crowd)}
}

// reserveAddress returns an address that is ours until the measurement ends.
func (b *bench) reserveAddress(ctx context.Context) string {
	ctx, release := context.WithCancel(ctx)
	b.after(release)
	return got(ports.Reserve(ctx))
}

// version returns the version that a program reports.
func version(ctx context.Context, path string) string {
	text, _ := exec.CommandContext(ctx, path, "--version").Output()
	return cmp.Or(regexp.MustCompile(`\d+(\.\d+)+`).FindString(string(text)), "of an unknown version")
}
