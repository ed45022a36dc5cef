package main

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/wasmsim"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slow"
)

// challenges holds, for each challenge, the measurement of our answer, and why stage 08 fails.
var challenges = map[string]struct{ measurement, failure string }{
	"pre-vote":     {`refuses clients: [01]\.\d s`, "it was deposed when n. came back"},
	"reads":        {`entries and syncs for a read: 0\b`, "the log grew by 40 entries during 40 reads"},
	"group-commit": {`on the busiest node: 0\.[01]\d`, `synced \d+ times for 640 writes .* 160 are allowed`},
}

func simulateChallenge(t *testing.T, status int, challenge string, s store, flags ...string) string {
	output := requireStatus(t, status, wasmsim.LastStage, s, append(flags, "-challenge", challenge)...)
	return plain.OneLine(output)
}

func TestOurAnswersMeetTheChallenges(t *testing.T) {
	t.Parallel()
	seeds := "40"
	if !slow.Full() {
		seeds = "1"
	}
	for name, c := range challenges {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			output := simulateChallenge(t, cmdline.ExitOK, name, writeStore(t, name), "-seeds", seeds)
			assert.Regexp(t, c.measurement, output)
		})
	}
}

func TestStage08MeetsNoChallenge(t *testing.T) {
	t.Parallel()
	s := copyStage(t, 8)
	for name, c := range challenges {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if !slow.Full() && name != "reads" {
				t.Skip("taking the faults away is slow: FULL=1")
			}
			output := simulateChallenge(t, cmdline.ExitViolation, name, s)
			assert.Regexp(t, c.failure, output)
			assert.Contains(t, output, "make sim-"+name+" SEED=1 ")
		})
	}
}

// leftToTheJudge lists the wrong answers that the default seeds need not find. The judge finds them.
var leftToTheJudge = []string{
	"the-leader-waits-for-a-batch",     // this is merely slow
	"the-term-in-a-refusal-is-ignored", // these two need an accident that no challenge script brings about
	"an-old-reply-confirms",
}

func TestTeethFindTheShortcuts(t *testing.T) {
	if !slow.Full() {
		t.Skip("it takes ten minutes: FULL=1")
	}
	t.Parallel()
	for _, s := range diffsIn(t, mistakes.Shortcuts) {
		if !slices.Contains(leftToTheJudge, s.Name) {
			t.Run(s.Name, func(t *testing.T) {
				t.Parallel()
				simulateChallenge(t, cmdline.ExitViolation, s.On, writeStore(t, s.Name))
			})
		}
	}
}

func TestSyncsThatStopTheWholeProgramGiveNoVerdict(t *testing.T) {
	if !slow.Full() {
		t.Skip("it compiles one more store: FULL=1")
	}
	t.Parallel()
	s := copyStage(t, 8, edit{"wal.go", "must(l.file.Sync())", "sync := l.file.Sync\nmust(sync())"})
	output := simulateChallenge(t, cmdline.ExitInconclusive, "group-commit", s)
	assert.Contains(t, output, "no other goroutine could run")
}
