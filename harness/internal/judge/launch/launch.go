// Package launch answers: how does a reader start all the nodes of a part with one command, to try them by hand?
package launch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/judge/part"
	"zeyrho/harness/real"
)

// Run is the verb launch.
func Run(ctx context.Context, args []string) (int, error) {
	self, err := os.Executable()
	if err != nil {
		return cmdline.ExitUsage, err
	}
	return run(ctx, args, []string{self, "client", "-keep", "--"}, os.Stdin, os.Stdout)
}

// run is Run with a keeper for the nodes, which may be nil; see real.Spec.
func run(ctx context.Context, args, keeper []string, in io.Reader, out io.Writer) (int, error) {
	fs := cmdline.Flags("launch", `Starts the nodes of your own store that a part needs, so that you can try them with curl:

  go run ./harness launch -part shards -- python3 main.py

It opens a shell in which you can kill and start them; type help there. The nodes begin
empty. Ctrl-D ends them and deletes their data.`)
	name := fs.String("part", "", "start the nodes for the part `NAME`: "+part.List())
	firstPort := fs.Int("port", 7070, "the first of the `ports` to use")
	workDir := fs.String("in", "", "run the command in this `folder`")
	if err := cmdline.ParseFlags(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	if err := errors.Join(part.Check(*name), checkPort(*firstPort), checkCommand(fs.Args(), *workDir)); err != nil {
		return cmdline.ExitUsage, err
	}

	dir, err := os.MkdirTemp("", "zeyrho-"+*name+"-")
	if err != nil {
		return cmdline.ExitUsage, err
	}
	defer os.RemoveAll(dir)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	sh := &shell{ctx: ctx, world: real.NewWorld(ctx), out: out, dir: dir}
	defer sh.world.Close()
	sh.program = real.Spec{Path: fs.Arg(0), Args: fs.Args()[1:], Dir: *workDir, Keeper: keeper}
	for _, variable := range part.Variables { // a node would inherit them
		os.Unsetenv(variable)
	}

	if err := sh.setUp(*name, *firstPort); err != nil {
		return cmdline.ExitUsage, err
	}
	return cmdline.ExitOK, sh.readCommands(in)
}

func checkPort(port int) error {
	if port < 1024 || port > 65000 {
		return fmt.Errorf("-port %d: choose one from 1024 to 65000", port)
	}
	return nil
}

// checkCommand refuses a command that cannot be started. In another folder, the first start finds that out.
func checkCommand(command []string, workDir string) error {
	if len(command) == 0 {
		return errors.New("which program? Name it after two dashes: launch -part shards -- python3 main.py")
	}
	if _, err := exec.LookPath(command[0]); err != nil && workDir == "" {
		return fmt.Errorf("there is no program %q to start: %w", command[0], errors.Unwrap(err))
	}
	return nil
}
