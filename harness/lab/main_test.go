package lab_test

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
	"zeyrho/harness/util/slow"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/support/program"
	"zeyrho/steps/support/shell"
)

// In most tests the nodes are this test binary, started again. They know nothing of replication:
// the tests are about looking after processes.
func TestMain(m *testing.M) {
	switch {
	case len(os.Args) > 1 && os.Args[1] == "-serve":
		if err := fake(os.Args[2:]); err != nil {
			fmt.Fprintln(os.Stderr, "fake:", err)
			os.Exit(1)
		}
	case len(os.Args) > 1 && os.Args[1] == "restore":
		os.Exit(1) // as for originals
	case len(os.Args) > 1 && os.Args[1] == "-dir":
		p := newProgram(lab.Config{})
		os.Exit(p.Run(os.Args[1:]))
	default:
		os.Exit(slow.Run(m))
	}
}

// fakeFlags are a node's flags, plus some that say how the fake behaves.
type fakeFlags struct {
	id                            int
	dir, listen, peers, advertise string
	first, withParent, join       bool
	say                           string
	broken, mute                  int // node IDs; 0 means none
}

func (o *fakeFlags) register(f *flag.FlagSet) {
	f.IntVar(&o.id, "id", 0, "")
	f.StringVar(&o.dir, "dir", "", "")
	f.StringVar(&o.advertise, "advertise", "", "")
	f.StringVar(&o.peers, "peers", "", "")
	f.BoolVar(&o.first, "new", false, "")
	f.BoolVar(&o.withParent, "with-parent", false, "")
	f.BoolVar(&o.join, "join", false, "")
	f.StringVar(&o.say, "say", `{"id":"ID","role":"follower"}`, "what GET /status answers")
	f.IntVar(&o.broken, "broken", 0, "this node never gets as far as listening")
	f.IntVar(&o.mute, "mute", 0, "this node never says that it listens")
}

// fake is a node that has a directory, ports and a status, and nothing to do.
func fake(args []string) error {
	var o fakeFlags
	f := flag.NewFlagSet("fake", flag.ContinueOnError)
	o.register(f)
	f.StringVar(&o.listen, "listen", "", "")
	if err := f.Parse(args); err != nil {
		return err
	}
	if err := os.MkdirAll(o.dir, 0o700); err != nil {
		return err
	}
	history := filepath.Join(o.dir, "history")
	if _, err := os.Stat(history); o.first && err == nil {
		return errors.New("there is a history already")
	}
	if o.first {
		if err := os.WriteFile(history, nil, 0o600); err != nil {
			return err
		}
	}
	if o.broken == o.id {
		return errors.New("the weather is bad")
	}
	l, err := net.Listen("tcp", o.listen)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	go http.Serve(l, o.handler())
	if o.mute != o.id {
		fmt.Printf("listening on http://%s (pid %d)\n", l.Addr(), os.Getpid())
	}
	if o.withParent {
		go func() {
			for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
				fmt.Println("told:", lines.Text())
			}
			stop()
		}()
	}
	<-ctx.Done()
	fmt.Println("ended in good order")
	return nil
}

func (o fakeFlags) handler() http.Handler {
	mux := http.NewServeMux()
	answer := func(path, text string) {
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, text) })
	}
	answer("/status", strings.ReplaceAll(o.say, "ID", fmt.Sprint("n", o.id)))
	answer("POST /promote", fmt.Sprintf(`{"epoch":"7.n%d"}`, o.id))
	answer("/peers", o.peers)
	answer("/new", fmt.Sprint(o.first))
	answer("/join", fmt.Sprint(o.join))
	mux.HandleFunc("POST /members", func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		fmt.Printf("told: %s\n", body)
	})
	mux.HandleFunc("POST /crash", func(http.ResponseWriter, *http.Request) {
		fmt.Println("this is the end")
		os.Exit(3)
	})
	return mux
}

// newProgram returns a program whose clusters are fakes.
func newProgram(c lab.Config) *program.Program {
	var o fakeFlags
	p := program.Program{Name: "99-fake", Flags: o.register}
	lab.Step{Config: c, Dial: func(address string, c client.Config) (*client.Client, error) {
		first, _, _ := strings.Cut(address, ",")
		return client.New(first, c)
	}}.Shell(&p)
	return &p
}

// desk is a place where somebody has a shell open.
type desk struct {
	program.Started
	verbs  []shell.Verb
	reword func(string) string
}

// sit starts a cluster in dir, with further flags, or joins the cluster that is running there.
func sit(ctx context.Context, t *testing.T, c lab.Config, dir string, args ...string) (desk, error) {
	t.Helper()
	p, f := newProgram(c), flag.NewFlagSet("", flag.ContinueOnError)
	p.Flags(f)
	require.NoError(t, f.Parse(append(args, "-dir", dir)))
	started, err := p.Alone(ctx, slog.New(slog.DiscardHandler))
	if err != nil {
		return desk{}, err
	}
	t.Cleanup(func() { started.Close() })
	_, verbs, err := p.Client(started.Address, client.Config{})
	return desk{started, verbs, p.Reword}, err
}

func start(t *testing.T, c lab.Config, dir string, args ...string) desk {
	t.Helper()
	d, err := sit(t.Context(), t, c, dir, args...)
	require.NoError(t, err)
	return d
}

func (d desk) urls() []string { return strings.Split(d.Address, ",") }

// at returns a desk whose nodes are somewhere else.
func at(t *testing.T, level lab.Level, urls ...string) desk {
	p := newProgram(lab.Config{Level: level})
	_, verbs, err := p.Client(strings.Join(urls, ","), client.Config{})
	require.NoError(t, err)
	return desk{verbs: verbs, reword: p.Reword}
}

// says types lines and returns the answers, with the ports masked.
func (d desk) says(lines ...string) string {
	var out bytes.Buffer
	shell.Shell{Verbs: d.verbs, Reword: d.reword, In: strings.NewReader(strings.Join(lines, "\n")), Out: &out}.Run(context.Background())
	return regexp.MustCompile(`127\.0\.0\.1:\d{5}`).ReplaceAllString(out.String(), "127.0.0.1:_____")
}

func get(t *testing.T, url string) string {
	t.Helper()
	resp, err := http.Get(url)
	require.NoError(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	require.NoError(t, err)
	return string(body)
}

// silent reports whether nobody is listening at url.
func silent(url string) bool {
	c, err := net.Dial("tcp", strings.TrimPrefix(url, "http://"))
	if err == nil {
		c.Close()
	}
	return err != nil
}
