// Package program turns a store into a command-line program.
//
// It is the command line of step 03 and all later ones: the flags they share, and what
// those flags do. A program serves the store, or opens a shell on a server elsewhere, or
// does both at once, which is what a new user tries first. Each step adds its store and its
// own flags.
package program

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/support/saved"
	"zeyrho/steps/support/shell"
)

// Program describes a step's program: its name, its flags, and how to open its store and its client.
type Program struct {
	Name   string // the name of the step
	Usage  string // the help text, before the flags
	Listen string // the default value of the flag -listen
	// InFlight is the default for how many requests the store works on at a time; 0 means
	// 64. A store that batches requests, as with group commit, can take more.
	InFlight int
	// Flags adds the step's own flags to the shared ones. It may be nil.
	Flags func(*flag.FlagSet)
	// Open opens the store. It is called after the flags have been parsed and the listener is open.
	Open func(log *slog.Logger) (Opened, error)
	// Client returns the client that the shell uses, and the step's own shell commands (verbs). The parameter address is
	// the value of -connect, or else the address of the server that this program has started. If Client is nil, the shell
	// uses client.New and has no extra commands.
	Client func(address string, c client.Config) (*client.Client, []shell.Verb, error)
	// Shell returns the store that the shell's commands use, as a wrapper around the given client. If Shell is nil,
	// the commands use the client directly.
	Shell func(*client.Client) kv.Store
	// Reword, if not nil, rewrites the text of each error that the shell prints.
	Reword func(string) string
	// Beside names the step's own flags that are allowed together with -connect. Combining -connect with any of the
	// step's other flags is an error.
	Beside []string
	// Alone, if not nil, starts a local cluster of separate server processes for the shell to talk to. It is called
	// when neither -serve nor -connect is given, and this process then runs no server itself. A signal cancels ctx.
	// That aborts the servers' start-up, but doesn't stop servers after Alone has returned.
	Alone func(ctx context.Context, log *slog.Logger) (Started, error)
	// ForOne names the step's own flags that apply to a single server. They are refused when the program
	// starts a local cluster (see Alone).
	ForOne []string
	// Commands holds the step's subcommands, such as "restore", by name.
	Commands map[string]Command
}

// Opened holds the store that Program.Open has opened, and the hooks for serving and closing it.
type Opened struct {
	Store    server.Store
	Greeting string                          // the message that the shell prints at start-up, which says where the data is
	URLs     []string                        // the URLs that the server advertises to clients, if they differ from -listen
	Status   func() map[string]any           // extra fields for GET /status (see server.Config); it may be nil
	Wrap     func(http.Handler) http.Handler // middleware around the server's handler (see server.Config); it may be nil
	Changes  map[string]server.Change        // handlers for extra POST paths (see server.Config); it may be nil
	Ended    <-chan struct{}                 // closed if the store has failed; it may be nil
	Leave    func()                          // called after a stop signal, before the server begins to drain; it may be nil
	Close    func() error                    // closes the store, and returns its error if it has failed; it may be nil
}

// Started describes the servers that Program.Alone has started. They run until Close is called.
type Started struct {
	Address  string // where the shell's client reaches the servers; passed to Program.Client
	Greeting string // the message that the shell prints at start-up
	Close    func() error
}

// options are the flags that all programs have.
type options struct {
	listen, connect string
	serve, verbose  bool
	timeout         time.Duration
	hosts           hostList
	server          server.Config
}

// Run runs the program with the given command-line arguments. It returns the exit status: 0 for success, 1 if
// something went wrong, or 2 if the arguments are wrong.
func (p Program) Run(args []string) int {
	if len(args) > 0 {
		if c, ok := p.Commands[args[0]]; ok {
			return c.run(p.Name+" "+args[0], args[1:])
		}
	}

	o, err := p.parse(args)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v (see -h)\n", p.Name, err)
		return 2
	}
	status, err := p.run(o)
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", p.Name, err)
		status = max(status, 1)
	}
	return status
}

func (p Program) parse(args []string) (options, error) {
	var o options
	f := flag.NewFlagSet(p.Name, flag.ContinueOnError)
	f.StringVar(&o.listen, "listen", p.Listen, "serve at `HOST:PORT`; port 0 picks a free port")
	f.Var(&o.hosts, "allow-host", "also answer over loopback to the host names `NAME,...`, such as a proxy's or a container's")
	f.BoolVar(&o.serve, "serve", false, "no shell: serve until SIGTERM or SIGINT")
	f.StringVar(&o.connect, "connect", "", "no server: a shell on the server at `URL`")
	Positive(f, &o.server.Connections, "connections", 512, "keep at most `N` connections open")
	Positive(f, &o.server.InFlight, "inflight", cmp.Or(p.InFlight, 64), "handle at most `N` requests at a time, fewer than -connections")
	f.DurationVar(&o.timeout, "timeout", 10*time.Second, "time out each phase of a request after `TIME`; with -connect, the whole request with its retries")
	f.BoolVar(&o.verbose, "verbose", false, "log every request, except a successful GET /status")
	if p.Flags != nil {
		p.Flags(f)
	}
	if err := parseFlags(f, p.Usage, args); err != nil {
		return o, err
	}
	return o, p.check(o, f)
}

func (p Program) check(o options, f *flag.FlagSet) error {
	beside := append(p.Beside, "connect", "timeout")
	forOne := append(p.ForOne, "listen", "connections", "inflight", "timeout")
	isForOne := func(name string) bool { return slices.Contains(forOne, name) }
	switch {
	case p.Commands[f.Arg(0)].Run != nil:
		return fmt.Errorf("the command %q must come first, before any flag", f.Arg(0))
	case f.NArg() > 0:
		return fmt.Errorf("unexpected argument %q: this command takes only flags", f.Arg(0))
	case o.connect != "" && given(f, func(name string) bool { return !slices.Contains(beside, name) }) != "":
		return fmt.Errorf("-connect starts no server, so only -%s can be used with it", strings.Join(append(p.Beside, "timeout"), " or -"))
	case p.isAlone(o) && given(f, isForOne) != "":
		return fmt.Errorf("-%s needs -serve: it is for one server, and this starts several", given(f, isForOne))
	case o.timeout <= 0:
		return errors.New("-timeout must be above zero")
	}
	return nil
}

// Positive adds a flag to f that takes a whole number or a duration above zero.
func Positive[T number](f *flag.FlagSet, p *T, name string, value T, usage string) {
	*p = value
	f.Var(positive[T]{p}, name, usage)
}

type number interface{ int | int64 | time.Duration }

type positive[T number] struct{ p *T }

func (n positive[T]) String() string {
	if n.p == nil {
		return "0"
	}
	return fmt.Sprint(*n.p)
}

func (n positive[T]) Set(text string) error {
	if p, ok := any(n.p).(*time.Duration); ok {
		d, err := time.ParseDuration(text)
		if err != nil || d <= 0 {
			return errors.New("it must be a time above zero, such as 100ms")
		}
		*p = d
		return nil
	}
	v, err := strconv.ParseInt(text, 10, 64)
	if err != nil || v < 1 || int64(T(v)) != v {
		return errors.New("it must be a number above zero")
	}
	*n.p = T(v)
	return nil
}

// given returns the name of the first flag that is set on the command line and satisfies the
// predicate, or "" if there is none.
func given(f *flag.FlagSet, asked func(name string) bool) (name string) {
	f.Visit(func(one *flag.Flag) {
		if name == "" && asked(one.Name) {
			name = one.Name
		}
	})
	return name
}

// isAlone reports whether the program should start a local cluster, by calling p.Alone.
func (p Program) isAlone(o options) bool { return p.Alone != nil && !o.serve && o.connect == "" }

// run starts a server, a shell or both, as the flags in o ask, and returns the exit status.
func (p Program) run(o options) (int, error) {
	log := o.log()
	switch {
	case o.connect != "":
		// Keep each try short enough that there is time for another if a connection hangs.
		timeouts := client.Config{Timeout: o.timeout, TryTimeout: min(3*time.Second, o.timeout/2)}
		return p.runShell(context.Background(), o.connect, timeouts, "")
	case p.isAlone(o):
		return p.runAlone(log)
	}
	l, err := server.Listen(o.listen)
	if err != nil {
		return 1, err
	}
	defer l.Close()
	store, err := p.Open(log)
	if err != nil {
		return 1, err
	}
	o.server.Log, o.server.Timeout = log, o.timeout
	o.server.Status, o.server.Wrap, o.server.Changes = store.Status, store.Wrap, store.Changes
	o.server.Hosts = append(server.OwnHosts(o.listen, store.URLs...), o.hosts...)
	s := server.New(store.Store, o.server)
	if o.serve {
		return 0, errors.Join(serve(s, l, store), store.close())
	}
	status, err := p.serveShell(s, l, store)
	return status, errors.Join(err, store.close())
}

// log returns a logger at the level that the flags ask for.
func (o options) log() *slog.Logger {
	level := slog.LevelWarn
	switch {
	case o.verbose:
		level = slog.LevelDebug
	case o.serve:
		level = slog.LevelInfo
	}
	return slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: level}))
}

func (o Opened) close() error {
	if o.Close == nil {
		return nil
	}
	return o.Close()
}

// serve runs the HTTP server until SIGTERM or SIGINT arrives, or the store fails.
func serve(s *server.Server, l net.Listener, store Opened) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	context.AfterFunc(ctx, stop) // a second signal kills the process at once
	defer stop()
	fmt.Printf("listening on http://%s (pid %d)\n", l.Addr(), os.Getpid())
	return s.Run(untilEnd(ctx, store), l)
}

// untilEnd returns a context that is cancelled when the server should stop. If the store fails, that is at once.
// If ctx is cancelled, untilEnd first calls store.Leave, and waits for it to return.
func untilEnd(ctx context.Context, store Opened) context.Context {
	end, cancel := context.WithCancel(context.WithoutCancel(ctx))
	go func() {
		defer cancel()
		select {
		case <-store.Ended:
		case <-ctx.Done():
			if store.Leave != nil {
				store.Leave()
			}
		}
	}()
	return end
}

// serveShell runs the server and a shell on it, and stops the server when the shell exits. If the store fails, both stop.
func (p Program) serveShell(s *server.Server, l net.Listener, store Opened) (int, error) {
	ctx, cancel := context.WithCancel(context.Background())
	ctx = untilEnd(ctx, store)
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx, l) }()
	url := "http://" + l.Addr().String()
	status, err := p.runShell(ctx, url, client.Config{}, fmt.Sprintf("listening on %s (pid %d)\n%s", url, os.Getpid(), store.Greeting))
	cancel()
	return status, errors.Join(err, <-ended)
}

// runAlone starts a local cluster with p.Alone, and opens a shell on it. The cluster stops when the shell does.
func (p Program) runAlone(log *slog.Logger) (int, error) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP)
	defer stop()
	started, err := p.Alone(ctx, log)
	if err != nil {
		return 1, err
	}
	stop() // from here on, the shell handles signals itself
	status, err := p.runShell(context.Background(), started.Address, client.Config{}, started.Greeting)
	return status, errors.Join(err, started.Close())
}

// runShell opens a shell on the server at address. If greeting is empty, an interactive shell starts by
// saying whether a server answers there.
func (p Program) runShell(ctx context.Context, address string, config client.Config, greeting string) (int, error) {
	c, verbs, err := p.client(address, config)
	if err != nil {
		return 2, err
	}
	defer c.Close()
	if greeting == "" && shell.Interactive() {
		greeting = whoAnswers(c, address)
	}
	sh := shell.Shell{Store: c, Greeting: greeting, Verbs: verbs, Reword: p.Reword}
	if p.Shell != nil {
		sh.Store = p.Shell(c)
	}
	return sh.Run(ctx), nil
}

// client returns a client and the extra shell commands (verbs). These include a default "status"
// command, unless the step has its own.
func (p Program) client(address string, config client.Config) (c *client.Client, verbs []shell.Verb, err error) {
	if p.Client == nil {
		c, err = client.New(address, config)
	} else {
		c, verbs, err = p.Client(address, config)
	}
	if !slices.ContainsFunc(verbs, func(v shell.Verb) bool { return v.Name == "status" }) {
		verbs = append(verbs, statusVerb(c))
	}
	return c, verbs, err
}

// whoAnswers returns a greeting that says whether one of our servers answers at url. If
// none does, the shell starts all the same: the server may be about to start.
func whoAnswers(c *client.Client, url string) string {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	members, err := c.Status(ctx)
	_, unreachable := errors.AsType[*net.OpError](err)
	switch {
	case unreachable || errors.Is(err, context.DeadlineExceeded):
		return "No response from " + url + " yet. Is the server running, and is this its address?"
	case err != nil || members["role"] == nil:
		return "Something answers at " + url + `, but it is not one of our servers, or it is not ready. "status" shows what it says.`
	}
	return "Connected to " + url + "."
}

// plain formats a field of the status. Text stays as it is. Anything else becomes JSON, so that a
// million is printed as 1000000 rather than 1e+06.
func plain(member any) string {
	if text, ok := member.(string); ok {
		return text
	}
	text, err := json.Marshal(member)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

func statusVerb(c *client.Client) shell.Verb {
	return shell.Verb{
		Name: "status",
		Help: "show the server's role and load",
		Run: func(ctx context.Context, args []shell.Word, out io.Writer) error {
			if len(args) > 0 {
				return shell.UsageError("status takes no arguments")
			}
			members, err := c.Status(ctx)
			for _, name := range slices.Sorted(maps.Keys(members)) {
				fmt.Fprintf(out, "%s: %s\n", name, plain(members[name]))
			}
			return err
		},
	}
}

// hostList is the value of -allow-host. The flag may be repeated.
type hostList []string

// String implements flag.Value. A program that starts a local cluster passes this text to each node's -allow-host.
func (l *hostList) String() string { return strings.Join(*l, ",") }

// Set implements flag.Value.
func (l *hostList) Set(text string) error {
	for _, name := range saved.List(text) {
		u, err := url.Parse("//" + name)
		if err != nil || u.Host != name || u.Hostname() == "" || strings.Contains(name, "*") {
			return fmt.Errorf("%.80q must be a host name such as store.example, without a scheme, a path or a wildcard", name)
		}
		*l = append(*l, name)
	}
	return nil
}
