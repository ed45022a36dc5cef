package main

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/wasmsim"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/progress"
	"zeyrho/harness/util/slow"
	"zeyrho/harness/util/testdir"
)

func digests(t *testing.T, s store, workers, seeds int) (all []uint64) {
	job := func(i int) wasmsim.Job { return wasmsim.Job{Stage: 7, Seed: uint64(i + 1), Env: s.env} }
	require.NoError(t, s.pool(t, workers).RunEach(t.Context(), seeds, job, func(r wasmsim.Result) bool {
		all = append(all, r.Digest)
		return true
	}))
	return all
}

func TestASeedGivesTheSameRunOnOtherCoresAndWithPrints(t *testing.T) {
	t.Parallel()
	quiet := digests(t, copyStage(t, 7), 1, 3)
	assert.NotEqual(t, quiet[0], quiet[1])
	assert.Equal(t, quiet, digests(t, sharedStore(t, "sim-prints"), 2, 3))
}

// sendsInMapOrder makes the event loop send its messages in the order of a map.
var sendsInMapOrder = edit{"raft/node.go", "for _, release := range n.outbox {\n\t\trelease()", `all := map[int]func(){}
	for i, release := range n.outbox {
		all[i] = release
	}
	for _, release := range all {
		release()`}

// loopPrints prints with fmt, log and slog in the event loop, whose select has six cases.
var loopPrints = []edit{
	{"raft/node.go", "\tn.ticksLeft--\n", "n.ticksLeft--\nchatter(n.log.snapshot.Index, n.role)\n"},
	{"raft/node.go", "case <-ticker.C:", "case <-chattering(ticker.C):"},
	{"raft/chatter.go", "", `package raft

		import ("fmt"; "log"; "log/slog"; "os"; "time")

		func chatter(index int, r role) {
			fmt.Printf("%+v\n", Entry{Index: index})
			log.Println(map[role]int{r: index, 7: 7})
			slog.Info("tick", "role", r, "entry", Entry{Index: index})
			slog.New(slog.NewJSONHandler(os.Stderr, nil)).Info("tick", "roles", map[role]bool{r: true})
		}

		func chattering(c <-chan time.Time) <-chan time.Time {
			fmt.Println(struct{ C any }{len(c)})
			return c
		}`},
}

// This guarantee rests on how Go's runtime draws, so a new Go may break it.
func TestAPrintChangesNeitherASelectNorTheOrderOfAMap(t *testing.T) {
	t.Parallel()
	quiet := digests(t, writeShape(t, mistakes.EventLoop, sendsInMapOrder), 2, 4)
	assert.Equal(t, quiet, digests(t, writeShape(t, mistakes.EventLoop, append(loopPrints, sendsInMapOrder)...), 2, 4))
}

func TestTheNarrativeSaysWhereAGoroutineWasHeldUp(t *testing.T) {
	t.Parallel()
	output := requireStatus(t, cmdline.ExitViolation, 7, sharedStore(t, "sim-check-unlock-act"))
	assert.Regexp(t, `held up for \S+ at replication.go:\d+, (before Lock|the start of sendHeartbeat)`, output)
	assert.Contains(t, plain.OneLine(output), "passes if no goroutine is held up")
}

// stopOnWrite keeps the output, and calls stop as soon as there is any.
type stopOnWrite struct {
	strings.Builder
	stop func()
}

func (v *stopOnWrite) Write(text []byte) (int, error) {
	v.stop()
	return v.Builder.Write(text)
}

// firstVerdict runs the default seeds until the command says anything, and returns that.
func firstVerdict(t *testing.T, stage int, s store) string {
	return firstVerdictOf(t, s.compile(t), s.options(t, "-stage", fmt.Sprint(stage)))
}

func firstVerdictOf(t *testing.T, compiled wasmsim.Compiled, o options) string {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	output := &stopOnWrite{stop: stop}
	_, err := o.runCompiled(ctx, compiled, progress.New(o.seeds), output)
	require.NoError(t, err)
	return output.String()
}

func TestALostUpdateIsAnnouncedAtOnceAndThenShownWithItsOperations(t *testing.T) {
	t.Parallel()
	s := sharedStore(t, "sim-a-lost-update")
	verdict := firstVerdict(t, 4, s)
	seed := regexp.MustCompile(`^✗ Seed (\d+) \(1 node\) failed.\s+Interrupted.*SEED=`).FindStringSubmatch(verdict)
	require.NotNil(t, seed, verdict)

	output := requireStatus(t, cmdline.ExitViolation, 4, s, "-seed", seed[1])
	assert.Regexp(t, `(?s)The conflicting operations.*✗ +[\d.]+ to +[\d.]+ s  client \d+  put k\d`, output)
	assert.Contains(t, output, "before Lock")
	assert.NotContains(t, output, "power failures lose")
}

func TestAMissingSyncGetsItsHint(t *testing.T) {
	t.Parallel()
	output := requireStatus(t, cmdline.ExitViolation, 4, sharedStore(t, "sim-no-sync-of-the-directory"), "-disk")
	assert.Contains(t, plain.OneLine(output), "passes if power failures lose nothing")
}

func TestAFailureNamesTheDrawsThatItNeeds(t *testing.T) {
	if !slow.Full() {
		t.Skip("taking the faults away is slow: FULL=1")
	}
	t.Parallel()
	output := requireStatus(t, cmdline.ExitViolation, 4, sharedStore(t, "sim-the-log-is-read-with-a-scanner"))
	assert.Contains(t, plain.OneLine(output), "This failure depends on what the seed adds: a few values of 5 to 70 kB.")
}

func TestAFailureIsToldAndItsSeedShowsThePrints(t *testing.T) {
	t.Parallel()
	s := sharedStore(t, "sim-prints-and-forgets-its-vote")
	output := requireStatus(t, cmdline.ExitViolation, 7, s)
	assert.Contains(t, plain.OneLine(output), "has already voted for")
	assert.Regexp(t, `without \d+ faults`, output)
	assert.NotContains(t, output, "prints: ")

	page := testdir.Text(t, regexp.MustCompile(`Page: +(\S+)`).FindStringSubmatch(output)[1])
	assert.Contains(t, page, "has already voted for")

	again := requireStatus(t, cmdline.ExitViolation, 7, s, "-seed", regexp.MustCompile(`SEED=(\d+)`).FindStringSubmatch(output)[1])
	assert.Regexp(t, `\d\.\d{3} s  n\d +prints: I voted for \d`, again)
	breach := regexp.MustCompile(`✗ +\d.*`)
	assert.Equal(t, breach.FindString(output), breach.FindString(again))
}
