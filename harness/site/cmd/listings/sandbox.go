package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/ports"
)

const (
	// patience is how long anything that a page runs may take.
	patience = 2 * time.Minute
	// shownScratch is where a page says that its files are: a path that readers can type, even if they
	// share a machine. The check substitutes the page's own directory, so it disturbs nobody.
	shownScratch = "/tmp/zeyrho-$USER"
	// shownAddress is where a page says that its server listens. The real one gets
	// a free port.
	shownAddress = "127.0.0.1:7003"
)

// stage is where the commands of one page run. Whatever they start lives until the page has been
// checked.
type stage struct {
	root    string
	bin     string // where programs are built, for all pages
	scratch string // the page's own directory; $TMP in commands
	shells  map[string]*shell
	servers *real.World // one at most
	address string      // the server's real address
	groups  string      // the file that says where the groups of nodes are
	ports   []string    // the groups' addresses, in pairs: as the page shows it, as it really is
	replay  *replay     // nil unless the page is that of a stage
	store   string      // the real address of the reader's program
}

func newStage(ctx context.Context, root, bin string) (*stage, error) {
	dir, err := os.MkdirTemp("", "listings")
	return &stage{root: root, bin: bin, scratch: dir, shells: map[string]*shell{}, servers: real.NewWorld(ctx), address: shownAddress, store: shownStore}, err
}

// close ends everything the page started.
func (s *stage) close() {
	for _, sh := range s.shells {
		sh.close()
	}
	s.servers.Close()
	os.RemoveAll(s.scratch)
}

// real returns text with the paths and addresses that are really used. (Chapter 08 shows its server
// at step 08's port.)
func (s *stage) real(text string) string {
	if s.replay != nil {
		text = strings.NewReplacer(shownFolder, "$MINE", shownStore, s.store).Replace(text)
	}
	return strings.NewReplacer(append(s.ports, shownScratch, s.scratch, shownAddress, s.address, "127.0.0.1:7008", s.address)...).Replace(text)
}

// shown returns text with the paths and addresses that the page shows.
func (s *stage) shown(text string) string {
	if s.replay != nil {
		text = strings.NewReplacer(s.replay.folder, shownFolder, s.store, shownStore).Replace(text)
	}
	back := slices.Clone(s.ports)
	slices.Reverse(back)
	return strings.NewReplacer(append(back, s.scratch, shownScratch, s.address, shownAddress)...).Replace(text)
}

// movePorts replaces the ports that a page shows, which may be taken, with free ones that lie as far apart.
// draw proposes the first, which is returned. It must give four digits, so that tables look the same.
func (s *stage) movePorts(shown []int, draw func() int) (first int, err error) {
	for range 1000 {
		move := draw() - shown[0]
		if slices.ContainsFunc(shown, func(port int) bool { return !ports.IsFree(port + move) }) {
			continue
		}
		s.ports = nil
		for _, port := range shown {
			s.ports = append(s.ports, fmt.Sprint("127.0.0.1:", port), fmt.Sprint("127.0.0.1:", port+move))
		}
		return shown[0] + move, nil
	}
	return 0, errors.New("no ports are free for the page's nodes")
}

// place finds free ports for three groups of nodes. The map has the first two groups; a page that
// starts the third writes its own.
func (s *stage) place() error {
	var usual []int
	for i := range 9 {
		port := 7108 + i/3*10 + i%3
		usual = append(usual, port, port+100) // the peer port is 100 higher
	}
	first, err := s.movePorts(usual, func() int { return 8108 + 40*rand.N(40) })
	if err != nil {
		return err
	}
	at := func(port int) string {
		return fmt.Sprintf("http://127.0.0.1:%d,http://127.0.0.1:%d,http://127.0.0.1:%d", port, port+1, port+2)
	}
	s.groups = filepath.Join(s.scratch, "groups.json")
	text := fmt.Sprintf(`[{"name": "a", "from": "", "at": %q}, {"name": "b", "from": "m", "at": %q}]`, at(first), at(first+10))
	return os.WriteFile(s.groups, []byte(text), 0o644)
}

// build returns the path of one of the repository's programs, which it compiles once.
func (s *stage) build(ctx context.Context, pkg string) (string, error) {
	bin := filepath.Join(s.bin, filepath.Base(pkg))
	if _, err := os.Stat(bin); err == nil {
		return bin, nil
	}
	_, err := real.Builder{Root: s.root, Dir: s.bin}.Build(ctx, pkg)
	return bin, err
}

func (s *stage) environment() []string {
	env := append(os.Environ(), "NO_COLOR=1", "TERM=dumb", "TMP="+s.scratch)
	env = append(env, "MAKEFLAGS=", "MAKELEVEL=") // the reader's make is not called by another make
	if s.replay != nil {
		env = append(env, "MINE="+s.replay.folder, "GOWORK=off")
	}
	return env
}

// program builds what a directive starts, "steps/01-map -flag …".
func (s *stage) program(ctx context.Context, arg string) (real.Spec, error) {
	words := strings.Fields(s.real(strings.ReplaceAll(arg, "$TMP", s.scratch)))
	bin, err := s.build(ctx, words[0])
	return real.Spec{Name: words[0], Path: bin, Args: words[1:], Env: s.environment(), Dir: s.root}, err
}

// serve starts the page's server. All blocks that ask for a server share it.
func (s *stage) serve(ctx context.Context, arg string) error {
	if s.address != shownAddress {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	spec, err := s.program(ctx, arg+" -serve -listen 127.0.0.1:0")
	if err != nil {
		return err
	}
	server, err := s.servers.Start(spec)
	if err != nil {
		return err
	}
	address, err := server.Listening(ctx)
	s.address = cmp.Or(address, shownAddress)
	return err
}

// shell is a step's shell on a pipe.
type shell struct {
	cmd    *exec.Cmd
	in     io.WriteCloser
	out    *bufio.Reader
	stderr bytes.Buffer
	help   []string // its answer to help; nil until it has been asked
}

// close ends a shell by ending its input.
func (sh *shell) close() {
	sh.in.Close()
	defer time.AfterFunc(10*time.Second, func() { sh.cmd.Process.Kill() }).Stop()
	_ = sh.cmd.Wait() // its status says only whether a request failed
}

// shell returns the shell for a directive, "steps/01-map -flag … as NAME". All blocks of a page
// that give the same name share one shell.
func (s *stage) shell(ctx context.Context, arg string) (*shell, error) {
	arg, name, named := strings.Cut(arg, " as ")
	if sh := s.shells[name]; named && sh != nil {
		return sh, nil
	}
	if !named {
		name = fmt.Sprint("unnamed ", len(s.shells))
	}
	if strings.Contains(arg, " -group ") {
		if s.groups == "" {
			if err := s.place(); err != nil {
				return nil, err
			}
		}
		if !strings.Contains(arg, " -groups ") {
			arg += " -groups " + s.groups
		}
	}
	p, err := s.program(ctx, arg)
	if err != nil {
		return nil, err
	}
	sh := &shell{cmd: exec.CommandContext(ctx, p.Path, p.Args...)}
	sh.cmd.Dir, sh.cmd.Env, sh.cmd.Stderr = p.Dir, p.Env, &sh.stderr
	if sh.in, err = sh.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := sh.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	sh.out = bufio.NewReader(out)
	s.shells[name] = sh
	return sh, sh.cmd.Start()
}

// ask sends a line and returns the answer. It sends help, too, whose text marks the end of the
// answer. Help leaves no trace in the history and, unlike a mistake, spoils no transaction.
func (sh *shell) ask(line string) ([]string, error) {
	if sh.help == nil {
		const unknown = "end-of-answer" // a verb that every shell refuses, with an error that quotes it
		said, err := sh.exchange("help", unknown, func(said []string) bool { return strings.Contains(said[len(said)-1], unknown) })
		if err != nil {
			return nil, err
		}
		sh.help = said[:len(said)-1]
	}
	if line == "help" {
		return slices.Clone(sh.help), nil
	}

	said, err := sh.exchange(line, "help", func(said []string) bool {
		return len(said) >= len(sh.help) && slices.Equal(said[len(said)-len(sh.help):], sh.help)
	})
	if err != nil {
		return nil, err
	}
	return said[:len(said)-len(sh.help)], nil
}

// exchange sends a line and a marker, and reads lines until they are complete.
func (sh *shell) exchange(line, marker string, complete func(said []string) bool) (said []string, err error) {
	defer time.AfterFunc(patience, func() { sh.cmd.Process.Kill() }).Stop()
	_, err = fmt.Fprintf(sh.in, "%s\n%s\n", line, marker)
	for err == nil {
		var answer string
		answer, err = sh.out.ReadString('\n')
		said = append(said, strings.TrimRight(answer, " \t\r\n"))
		if err == nil && complete(said) {
			return said, nil
		}
	}
	return nil, fmt.Errorf("%s: the shell has ended: %w\n%s", line, err, sh.stderr.String())
}
