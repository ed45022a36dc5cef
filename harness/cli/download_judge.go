package cli

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"zeyrho/harness/judge"
	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/targets"
	"zeyrho/harness/rig/cmdline"
)

const judgeHelp = `usage: %[1]s %[2]s [ONLY=TEST] [SEED=N] [SEEDS=N] [MINE=FOLDER] [RUN=COMMAND] [DATA=FOLDER] [MAP=SETTINGS]

judge-N tests your store against stages 1 to N (up to 8). It starts the store with sh start.sh,
a script that %[1]s new writes. In place of N, you may name what comes after stage 08:
  a part       %[3]s
  a challenge  %[4]s
judge-raft tests an existing Raft implementation: see docs/your-own-raft.md.

  ONLY=kill               run one test
  ONLY=07.2               test Raft's rules up to task 2 of stage 07
  ONLY=3, ONLY=1-6        run the tests of these tasks of a part
  SEED=2                  use another seed for the requests and faults; the default is 1
  SEEDS=20                try 20 seeds, beginning with SEED, and stop at the first failure
  MINE=../other           the folder that holds start.sh, or in which RUN runs; the default is this one
  RUN='python3 main.py'   start the store with this command; it may use $PORT and $DIR
  DATA=/volume            put the store's DIR under this folder
  MAP=Success=OK          map your messages' field names to ours; judge-raft suggests a value

You can export any of these but DATA.
For JSON and more: %[1]s try -h
`

// judgeStage returns the verb judge-N for a stage, a part or a challenge.
func (d Download) judgeStage(which string) cmdline.Verb {
	name := "judge-" + cmp.Or(strings.Trim(which, "0123456789"), "N")
	help := fmt.Sprintf(judgeHelp, cmdline.Harness(), name, course.ListParts(), course.ListChallenges())
	return withHelp(help, func(ctx context.Context, args []string) (int, error) { return d.targets().Judge(ctx, which, args) })
}

func (d Download) host() judge.Host { return judge.Host{Stage08: d.writeStage08} }

func (d Download) targets() targets.Runner {
	return targets.Runner{Command: cmdline.Harness(), Host: d.host()}
}
