package main

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slow"
)

func TestTeethFindMistakesInsideAnOperation(t *testing.T) {
	if !slow.Full() {
		t.Skip("it takes a minute: FULL=1")
	}
	t.Parallel()
	for name, narrative := range map[string]string{
		"sim-term-and-vote-in-two-files":                 `has already voted.*the power fails after the [a-z ]+ (vote|term|directory)`,
		"sim-no-sync-of-the-directory-after-a-snapshot":  `the power fails after the rename to wal and its reply`,
		"sim-the-leader-counts-its-copy-before-its-sync": `its disk finishes no sync for.*the power fails`,
		"sim-propose-unlocks-after-its-check":            `held up for \S+ at replication.go:\d+, before Lock`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := sharedStore(t, name)
			for seed := 2; seed <= 40; seed += 4 { // the default seeds that aim at an operation; another may be lucky
				if status, output := simulate(t, 8, s, "-seed", strconv.Itoa(seed)); status == cmdline.ExitViolation {
					assert.Regexp(t, narrative, plain.OneLine(output))
					t.Log(output)
					return
				}
			}
			t.Error("no seed that aims at an operation finds the mistake")
		})
	}
}
