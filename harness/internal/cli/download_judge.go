package cli

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/judge"
	"zeyrho/harness/internal/judge/challenge"
	"zeyrho/harness/internal/judge/part"
	"zeyrho/harness/internal/judge/sight"
	"zeyrho/harness/scenario"
)

const judgeHelp = `usage: %[1]s %[2]s [ONLY=TEST] [MINE=FOLDER] [RUN=COMMAND] [DATA=FOLDER] [MAP=SETTINGS]

judge-N judges your store as stage N, from 1 to 8. It starts the store with sh start.sh,
a script that %[1]s new writes. In place of N, you may name what comes after stage 08:
  a part       %[3]s
  a challenge  %[4]s
judge-raft judges a Raft that you already have: see docs/your-own-raft.md.

  ONLY=kill               run one test
  ONLY=3, ONLY=1-6        run the tests of these pieces of a part
  MINE=../other           the folder that holds start.sh, or in which RUN runs; the default is this one
  RUN='python3 store.py'  start the store with this command; it may use $PORT and $DIR
  DATA=/volume            put the store's DIR below this folder
  MAP=Success=OK          read the nodes' messages with these settings, which judge-raft proposes

For another seed, JSON and more: %[1]s try -h
`

// doctorAdvice is the answer to the verb doctor.
const doctorAdvice = `there is nothing to check: this program needs only sh and your language.
To see whether it can cut the power here: %s try -sight
Unless that prints power, power failures go untested, and a store without its fsync can pass.
` + sight.Remedy

// judgeStage returns the verb judge-N for a stage, a part or a challenge.
func (d Download) judgeStage(which string) func(context.Context, []string) (int, error) {
	return func(ctx context.Context, args []string) (int, error) {
		if asksForHelp(args) {
			name := cmp.Or(strings.Trim(which, "0123456789"), "N")
			fmt.Printf(judgeHelp, cmdline.Harness(), "judge-"+name, part.List(), challenge.List())
			return cmdline.ExitOK, flag.ErrHelp
		}
		flags, err := tryFlags(which, args)
		if err != nil {
			return cmdline.ExitUsage, err
		}
		typed := cmdline.Harness() + " judge-" + which
		for _, arg := range args {
			if name, value, _ := strings.Cut(arg, "="); name != "ONLY" && name != "MAP" {
				typed += " " + name + "=" + scenario.Word(value)
			}
		}
		return judge.TryAs(ctx, typed, flags, d.writeStage08)
	}
}

// tryFlags translates judge-N and its variables into the arguments of try.
func tryFlags(which string, args []string) ([]string, error) {
	flags := []string{"-step", strings.TrimPrefix(which, "0")}
	if which == "raft" {
		flags = []string{"-raft"}
	} else if slices.Contains(part.Names(), which) {
		flags = []string{"-part", which}
	} else if slices.Contains(challenge.Names(), which) {
		flags = []string{"-challenge", which}
	} else if !regexp.MustCompile(`^0?[1-8]$`).MatchString(which) {
		return nil, fmt.Errorf("there is no stage %q. Type judge-1 to judge-8 or judge-raft, or name a part (%s) or a challenge (%s)", which, part.List(), challenge.List())
	}
	values, err := variables(args, "ONLY", "MINE", "RUN", "DATA", "MAP")
	if err != nil {
		return nil, err
	}
	if only := values["ONLY"]; only != "" {
		flags = append(flags, "-scenario", only)
	}
	if data := values["DATA"]; data != "" {
		flags = append(flags, "-dir", expandHome(data))
	}
	if settings := values["MAP"]; settings != "" {
		flags = append(flags, "-map", settings)
	}
	store, err := storeFlags("judge-"+which, values)
	return append(flags, store...), err
}

// storeFlags translates a verb's MINE and RUN into the last arguments of try or launch.
func storeFlags(verbName string, values map[string]string) ([]string, error) {
	var flags []string
	run := values["RUN"]
	mine, typed := values["MINE"]
	if !typed && run == "" { // as with make, an exported MINE does not move RUN
		mine = os.Getenv("MINE")
	}
	if mine = expandHome(mine); mine != "" {
		flags = append(flags, "-in", mine)
	}
	if run != "" {
		return slices.Concat(flags, []string{"--"}, commandOf(run)), nil
	}
	script := filepath.Join(mine, startScript)
	if _, err := os.Stat(script); err != nil {
		return nil, fmt.Errorf(`there is no %s to start your store.
  To begin a store:     %[2]s new python
  If you have one:      echo 'exec python3 store.py' >%[4]s
  If it is elsewhere:   %[2]s %[3]s MINE=../other`, script, cmdline.Harness(), verbName, scenario.Word(script))
	}
	return append(flags, "--", "sh", startScript), nil
}

// commandOf splits RUN into words, or leaves that to a shell if it holds more than plain words.
// As in the Makefile, a doubled dollar sign counts as one.
func commandOf(run string) []string {
	if regexp.MustCompile(`^[\w ./-]*$`).MatchString(run) {
		return strings.Fields(run)
	}
	return []string{"sh", "-c", strings.ReplaceAll(run, "$$", "$")}
}
