package cli

import (
	"context"
	"fmt"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/rig/cmdline"
)

const runPartHelp = `usage: %[1]s run-%[2]s [MINE=FOLDER] [RUN=COMMAND] [PORT=NUMBER]

Starts the nodes of your own store that the part %[2]s needs, so that you can try them with curl.
It starts each with sh start.sh, and opens a shell in which you can kill and start them; type help there.
The nodes start empty. Ctrl-D stops them and deletes their data.

  MINE=../other           the folder that holds start.sh, or in which RUN runs; the default is this one
  RUN='python3 main.py'   start each node with this command; it may use $PORT and $DIR
  PORT=8070               the first of the ports to use; the default is 7070
`

// partVerbs returns the verbs judge-PART and run-PART for every part.
func (d Download) partVerbs() (all []verb) {
	for _, name := range course.Parts() {
		all = append(all,
			verb{"judge-" + name, "test your store with " + name + "; ONLY=1-3 tests tasks 1 to 3", d.judgeStage(name)},
			verb{"run-" + name, "start nodes of your store, to try " + name + " by hand", d.runPart(name)})
	}
	return all
}

// runPart returns the verb run-PART.
func (d Download) runPart(name string) cmdline.Verb {
	help := fmt.Sprintf(runPartHelp, cmdline.Harness(), name)
	return withHelp(help, func(ctx context.Context, args []string) (int, error) { return d.targets().Launch(ctx, name, args) })
}
