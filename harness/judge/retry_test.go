package judge

import (
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/rig/cmdline"
)

func TestNodesThatCannotStartAtOnceStartOneAtATime(t *testing.T) {
	t.Parallel()
	// The first start of node 2 fails, as if another node had just overwritten its program. So do the starts
	// that the judge then makes side by side, to see whether that is the cause.
	const compiles = `if [ "$ID" = 2 ] && mkdir collided; then exit 1; fi; case $DIR in */crowd/*) exit 1; esac; exec "$0"`
	program := stageProgram(t, 5)
	requireVerdict(t, cmdline.ExitOK, "did not start while other copies were starting, but it starts on its own", "-stage", "5", "-scenario", "one-map", "-in", t.TempDir(), "--", "sh", "-c", compiles, program)
}

func TestConversationsThatCannotStartAtOnceStartOneAtATime(t *testing.T) {
	needSyncMethod(t, syncprobe.Power)
	const compiles = `case $DIR in */conversation-3) mkdir collided && exit 1;; */crowd/*) exit 1;; esac; exec "$0"`
	for test, stage := range map[string]int{"crash-point": 4, "rules": 5} {
		t.Run(test, func(t *testing.T) {
			requireVerdict(t, cmdline.ExitOK, "did not start while other copies were starting, but it starts on its own",
				"-stage", strconv.Itoa(stage), "-scenario", test, "-in", t.TempDir(), "--", "sh", "-c", compiles, stageProgram(t, stage))
		})
	}
}

func TestAStoreThatCannotStartUnderTheFilterIsAskedWithoutIt(t *testing.T) {
	t.Parallel()
	needSyncMethod(t, syncprobe.Power)
	const launcher = `[ "$(grep '^Seccomp_filters' /proc/self/status)" = "$1" ] && exec "$0"`
	filters, err := exec.Command("grep", "^Seccomp_filters", "/proc/self/status").Output() // not our own: a probe may have left one on our first thread
	if err != nil {
		t.Skip("needs Linux 5.9, which counts a program's filters")
	}
	program := stageProgram(t, 4)
	requireVerdict(t, cmdline.ExitOK, "only if the judge does not watch", "-scenario", "on-the-disk", "--", "sh", "-c", launcher, program, strings.TrimSpace(string(filters)))
}

// A second run would pass, because the files are spoilt only once.
func TestARareFailureToRestartStaysRed(t *testing.T) {
	t.Parallel()
	const once = `[ -s "$DIR/wal" ] && mkdir happened && touch "$DIR/spoilt"; [ ! -e "$DIR/spoilt" ] && exec "$0"`
	program := stageProgram(t, 5)
	requireVerdict(t, cmdline.ExitViolation, "did not start again", "-stage", "5", "-scenario", "all-die", "-in", t.TempDir(), "--", "sh", "-c", once, program)
}
