package exercise_test

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/util/slow"
	"zeyrho/harness/zoo"
)

// lessons holds, for each long exercise, its wrong answers and a part of what the first test that
// fails must tell their author. A wrong answer is a file in the folder wrong, or a bug of the zoo.
var lessons = map[string]map[string]string{
	"4.9": {
		"never-rewrites":           "Open must rewrite",
		"open-does-not-sync":       "sync the last file",
		"reads-from-the-beginning": "Read must jump",
	},
	"5.9": {
		"acknowledges-its-whole-log": "acknowledge only as far as the message goes",
		"behind-is-vanished":         "The client must wait",
		"counts-an-earlier-answer":   "An AppendEntriesReply from an earlier term",
		"keeps-no-contact":           "Contact is the latest Sent",
		"counts-what-has-rotted":     "takes MatchIndex back",
		"follows-an-earlier-epoch":   "Refuse an AppendEntries from an earlier term",
		"ignores-batch":              "stop at about r.Batch",
		"new-leader-reads-at-once":   "the entry with which the leader began",
		"no-heartbeats":              "send a heartbeat",
		"remembers-an-earlier-reign": "forget Match",
		"writes-to-a-full-disk":      "only heartbeats to a follower that is Paused",

		"no-consistency-check":           "lacks Prev refuses",
		"conflicting-entry-kept":         "replace an entry of another term",
		"session-read-before-apply":      "has not applied it",
		"heartbeat-without-commit":       "A heartbeat, too",
		"restarted-follower-reads-stale": "before it restarted",
		"counts-sent-entries":            "not what was sent",
		"stale-append-truncates":         "cut only where an entry differs",
		"commits-unmatched-entries":      "Commit no further than the message goes",
		"lag-measured-from-commit":       "the highest AppendEntries.LeaderLast",
		"commits-earlier-epoch":          "the leader's own term",
		"lease-starts-at-answer":         "Contact goes by AppendEntriesReply.Sent",
	},
	"7.9": {
		"asks-again-at-once":        "must wait for its timer",
		"asks-only-once":            "has not asked again",
		"compares-only-terms":       "at least as up to date",
		"counts-a-no":               "not a no",
		"half-is-enough":            "That is not a quorum",
		"ignores-its-timer":         "must wait for its timer",
		"leads-a-lost-term":         "when it hears from the winner",
		"never-learns-a-term":       "enter any later term",
		"sends-then-enters":         "call it before Broadcast",
		"votes-for-an-earlier-term": "accepts nothing from an earlier term",
		"wants-later-and-longer":    "must vote for a shorter log",

		"vote-not-persisted":      "on the disk before it is sent",
		"restart-forgets-vote":    "on the disk before it is sent",
		"second-vote-in-a-term":   "one vote per term",
		"vote-ignores-log":        "at least as up to date",
		"logs-compared-by-length": "compare the last terms first",
		"vote-counted-twice":      "Count each voter once",
		"vote-does-not-fence":     "must fence",
		"stale-vote-counted":      "a vote for another term",
	},
}

// extraLessons is like lessons, for answers that solve the exercise and fail an extra milestone.
var extraLessons = map[string]map[string]string{
	"7.9": {"never-repeats-a-vote": "only asks again"},
}

// edits returns the answers in a folder of the exercise's solutions.
func edits(t *testing.T, root string, e exercise.Exercise, folder string) (all []zoo.Bug) {
	files, err := filepath.Glob(filepath.Join(root, "solutions", e.Dir, folder, "*.diff"))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		b, err := zoo.Read(file)
		require.NoError(t, err)
		all = append(all, b)
	}
	return all
}

// judge is the tests of an exercise's package, built with some answers planted.
type judge struct{ dir, program string }

func newJudge(t *testing.T, root string, e exercise.Exercise, answers []zoo.Bug) judge {
	j := judge{filepath.Join(root, e.Package), filepath.Join(t.TempDir(), "test")}
	out, err := run(j.dir, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay", plant(t, root, answers...), "-o", j.program)
	require.NoError(t, err, out)
	return j
}

// objection returns what the first test that fails says about an answer, or "" if e is solved.
func (j judge) objection(e exercise.Exercise, answer zoo.Bug) string {
	var runs [][2]string
	for _, m := range e.Climb {
		for _, name := range m.Tests {
			runs = append(runs, [2]string{"-run", exercise.Pattern(name)})
		}
	}
	flag, pattern := e.Judges()
	for _, r := range append(runs, [2]string{flag, pattern}) {
		out, err := run(j.dir, "env", zoo.Variable+"="+answer.ID, j.program, "-test.failfast", "-test."+r[0][1:], r[1])
		if err != nil || strings.Contains(out, "no tests to run") {
			return r[1] + "\n" + out
		}
	}
	return ""
}

func TestALongExerciseAcceptsRightAnswersAndTeachesWrongOnes(t *testing.T) {
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	bugs, err := zoo.Bugs()
	require.NoError(t, err)
	for id := range lessons {
		t.Run(id, func(t *testing.T) {
			e, err := exercise.Find(root, id)
			require.NoError(t, err)
			right, wrong := edits(t, root, e, "right"), edits(t, root, e, "wrong")
			for _, b := range bugs {
				if lesson(lessons[id], b)+lesson(extraLessons[id], b) != "" {
					wrong = append(wrong, b)
				}
			}
			require.Len(t, wrong, len(lessons[id])+len(extraLessons[id]), "every wrong answer has a lesson, and every lesson an answer")
			if !slow.Full() {
				plant(t, root, slices.Concat(right, wrong)...)
				t.Skip("the edits fit; judging them takes a minute: FULL=1")
			}

			j := newJudge(t, root, e, slices.Concat(right, wrong))
			assert.Empty(t, j.objection(e.WithExtra(), zoo.Bug{}), "our own answer")
			for _, b := range right {
				assert.Empty(t, j.objection(e, b), "%s is right", b.File)
			}
			for _, b := range wrong {
				if want := lesson(lessons[id], b); want != "" {
					assert.Contains(t, j.objection(e, b), want, b.File)
					continue
				}
				assert.Empty(t, j.objection(e, b), "%s fails only an extra", b.File)
				assert.Contains(t, j.objection(e.WithExtra(), b), lesson(extraLessons[id], b), b.File)
			}
		})
	}
}

// lesson returns the lesson for an answer, or "".
func lesson(lessons map[string]string, b zoo.Bug) string { return lessons[b.ID] + lessons[b.Name] }

func TestTheHarnessAcceptsTheRightAnswersOfALongExercise(t *testing.T) {
	if !slow.Full() {
		t.Skip("takes minutes: FULL=1")
	}
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	harness := filepath.Join(t.TempDir(), "harness")
	out, err := run(root, "go", "build", "-o", harness, "./harness")
	require.NoError(t, err, out)
	whole, err := exercise.Whole(root)
	require.NoError(t, err)
	for id := range lessons {
		t.Run(id, func(t *testing.T) {
			e, err := exercise.Find(root, id)
			require.NoError(t, err)
			play := func(overlay string, b zoo.Bug) {
				c := e.Cell
				out, err := run(root, "env", "GOFLAGS=-buildvcs=false -overlay="+overlay, zoo.Variable+"="+b.ID,
					harness, "run", "-scenario", c.Scenario, "-steps", c.Column, "-world", c.World, "-seeds", strconv.Itoa(c.Seeds), "-brief")
				starter := b.ID == id // it must fail, which shows that the harness runs what is planted
				assert.Equal(t, starter, err != nil, "%s:\n%s", b.File, out)
			}
			right := edits(t, root, e, "right")
			overlay := plant(t, root, right...)
			for _, b := range right {
				play(overlay, b)
			}
			for _, b := range whole {
				if strings.HasPrefix(b.ID, id) {
					play(plant(t, root, b), b)
				}
			}
		})
	}
}
