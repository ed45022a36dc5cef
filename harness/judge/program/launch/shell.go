package launch

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"

	"golang.org/x/term"

	"zeyrho/harness/judge/program"
	"zeyrho/harness/rig/real"
)

// shell obeys the lines that a reader types at their running nodes.
type shell struct {
	ctx     context.Context
	world   *real.World
	program *program.Program
	dir     string // holds a folder for each node
	nodes   []*node
	gateway *gateway // nil unless the nodes are one group
	load    *load    // nil unless a client is writing

	outLock sync.Mutex // the nodes print too
	out     io.Writer
}

const help = `status      show the nodes and their addresses
kill NODE   end a node with kill -9
start NODE  start a node, with whatever is on its disk`

const loadHelp = `load        start a client that writes all the time
load off    stop it, and see whether a write was lost`

func (sh *shell) say(format string, args ...any) {
	sh.outLock.Lock()
	defer sh.outLock.Unlock()
	fmt.Fprintf(sh.out, format+"\n", args...)
}

// readCommands obeys each line until the input ends. On a terminal, it greets and prompts.
func (sh *shell) readCommands(in io.Reader) error {
	file, isFile := in.(*os.File)
	interactive := isFile && term.IsTerminal(int(file.Fd()))
	if interactive {
		sh.showStatus()
		sh.say("Use curl in another terminal. Type help for more; ctrl-D ends the nodes.")
	} else {
		fmt.Fprintln(os.Stderr, "The nodes are running. Reading commands; status shows their addresses.")
	}

	lines := make(chan string)
	scanner := bufio.NewScanner(in)
	go func() {
		defer close(lines)
		for scanner.Scan() {
			lines <- scanner.Text()
		}
	}()
	for {
		if interactive {
			fmt.Fprint(sh.out, "> ")
		}
		select {
		case <-sh.ctx.Done():
			return sh.ctx.Err()
		case line, more := <-lines:
			if !more {
				return scanner.Err()
			}
			if err := sh.obey(strings.Fields(line)); err != nil {
				sh.say("error: %v", err)
			}
		}
	}
}

func (sh *shell) obey(words []string) error {
	switch line := strings.Join(words, " "); {
	case line == "":
	case line == "help":
		sh.showHelp()
	case line == "load" && sh.gateway != nil:
		return sh.startLoad()
	case line == "load off" && sh.gateway != nil:
		return sh.stopLoad()
	case line == "status":
		sh.showStatus()
	case len(words) == 2 && (words[0] == "kill" || words[0] == "start"):
		return sh.killOrStart(words[0], words[1])
	default:
		return fmt.Errorf("%q is not a command; type help", line)
	}
	return nil
}

func (sh *shell) killOrStart(verb, name string) error {
	i := slices.IndexFunc(sh.nodes, func(n *node) bool { return n.Name == name })
	if i < 0 {
		return fmt.Errorf("there is no node %q; status lists them", name)
	}
	switch n := sh.nodes[i]; {
	case verb == "kill" && !n.isRunning():
		return fmt.Errorf("%s is not running", name)
	case verb == "kill":
		n.process.Kill()
		sh.say("%s is dead", name)
	case n.isRunning():
		return fmt.Errorf("%s is already running", name)
	default:
		if err := sh.start(n); err != nil {
			return err
		}
		sh.say("%s listens at %s", name, n.addr())
	}
	return nil
}

func (sh *shell) showHelp() {
	sh.say("%s", help)
	if sh.gateway != nil {
		sh.say("%s", loadHelp)
	}
	sh.say("help        show this text; ctrl-D ends the nodes and deletes their data")
}

func (sh *shell) showStatus() {
	for _, n := range sh.nodes {
		state := "running"
		switch {
		case n.process == nil:
			state = "not started"
		case n.process.Asked():
			state = "killed"
		case n.process.Ended():
			state = n.process.Exit().String()
		}
		sh.say("%-4s http://%s  %s", n.Name, n.addr(), state)
	}
	if sh.gateway != nil {
		sh.say("http://%s passes each request on to the leader", sh.gateway.addr)
	}
}
