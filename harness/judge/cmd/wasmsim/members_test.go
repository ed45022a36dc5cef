package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/wasmsim"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slow"
)

const bugOf2015 = "sim-no-commit-in-its-own-term"

func simulateMembers(t *testing.T, status int, s store, flags ...string) string {
	output := requireStatus(t, status, wasmsim.LastStage, s, append(flags, "-part", course.Members)...)
	t.Log(output)
	return plain.OneLine(output)
}

func requireMembersPass(t *testing.T, s store, seeds string) {
	output := simulateMembers(t, cmdline.ExitOK, s, "-seeds", seeds)
	assert.Contains(t, output, "of the part members")
}

func TestOurWayToChangeTheMembersPasses(t *testing.T) {
	t.Parallel()
	seeds := "200"
	if !slow.Full() {
		seeds = "2"
	}
	// It shares the program of another test. A name that no store has chooses the one that they build on.
	requireMembersPass(t, sharedStore(t, bugOf2015).choose(course.Members), seeds)
}

func TestTeethSpareOtherWaysToChangeTheMembers(t *testing.T) {
	if !slow.Full() {
		t.Skip("it takes some minutes: FULL=1")
	}
	t.Parallel()
	for _, name := range []string{"sim-joint-consensus", "sim-the-leader-sends-only-to-members-and-a-learner"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			requireMembersPass(t, sharedStore(t, name), "200")
		})
	}
}

func TestASeedShowsTheBugOf2015(t *testing.T) {
	t.Parallel()
	s := sharedStore(t, bugOf2015)
	if !slow.Full() { // taking the faults away is slow
		assert.Regexp(t, "^✗", firstVerdictOf(t, s.compile(t), s.options(t, "-part", course.Members, "-seed", "1")))
		return
	}
	output := simulateMembers(t, cmdline.ExitViolation, s, "-seed", "1")
	assert.Regexp(t, `MEMBERS=1,2.*A committed entry never changes.*is asked for the members \d,\d,\d ⇒ 200.*make sim-members SEED=1 `, output)
}

func TestTeethFindTheBugsOfMembers(t *testing.T) {
	if !slow.Full() {
		t.Skip("it takes some minutes: FULL=1")
	}
	t.Parallel()
	for _, d := range diffsIn(t, mistakes.Simulator) {
		if d.On != course.Members {
			continue
		}
		t.Run(d.Name, func(t *testing.T) {
			t.Parallel()
			s := sharedStore(t, d.Name)
			verdict := firstVerdictOf(t, s.compile(t), s.options(t, "-part", course.Members))
			headline, _, _ := strings.Cut(verdict, "\n")
			t.Log(headline)
			assert.Regexp(t, "^✗", verdict)
		})
	}
}

func TestAStoreWithoutSetMembersIsToldSo(t *testing.T) {
	if !slow.Full() {
		t.Skip("it compiles one more store: FULL=1")
	}
	t.Parallel()
	output := simulateMembers(t, cmdline.ExitViolation, copyStage(t, 8))
	assert.Contains(t, output, "does not handle SetMembers")
}
