// Package launch starts all nodes of a reader's cluster, for make run-members and make run-shards.
package launch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/program"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/real"
)

// Run is the verb launch.
func Run(ctx context.Context, args []string) (int, error) {
	self, err := os.Executable()
	if err != nil {
		return cmdline.ExitUsage, err
	}
	return run(ctx, args, program.SubreaperCommand([]string{self, "client"}), os.Stdin, os.Stdout)
}

// run is Run with a subreaper for the nodes, which may be nil; see real.Spec.
func run(ctx context.Context, args, subreaper []string, in io.Reader, out io.Writer) (int, error) {
	fs := cmdline.Flags("launch", `Starts the nodes of your own store that a part needs, so that you can try them with curl:

  go run ./harness launch -part shards -- python3 main.py

It opens a shell in which you can kill and start them; type help there. The nodes begin
empty. Ctrl-D ends them and deletes their data.`)
	name := fs.String("part", "", "start the nodes for the part `NAME`: "+course.ListParts())
	firstPort := fs.Int("port", 7070, "the first of the `ports` to use")
	workDir := fs.String("in", "", "run the command in this `folder`")
	if err := cmdline.ParseFlags(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	command := program.Command{Words: fs.Args(), Dir: *workDir}
	if err := errors.Join(course.CheckPart(*name), checkPort(*firstPort), command.Check("launch -part shards -- python3 main.py")); err != nil {
		return cmdline.ExitUsage, err
	}
	words, err := command.Prepare()
	if err != nil {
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
	sh.program = program.New(program.Config{Command: words, Subreaper: subreaper, Tell: sh.showWarning})

	setUp := sh.setUpShards
	if *name == course.Members {
		setUp = sh.setUpMembers
	}
	if err := setUp(*firstPort); err != nil {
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
