package main

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes/mutant"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slow"
	"zeyrho/harness/util/testdir"
)

func TestMain(m *testing.M) { slow.Run(m) }

func chosen(t *testing.T, flags string) (names string) {
	o, err := parseFlags(strings.Fields(flags))
	require.NoError(t, err)
	var all []mutant.Mutant
	for _, letter := range "abcdefghijklmnop" {
		all = append(all, mutant.Mutant{Name: string(letter)})
	}
	for _, m := range o.choose(all) {
		names += m.Name
	}
	return names
}

func TestTheFlagsChooseMutants(t *testing.T) {
	assert.Equal(t, "abc", chosen(t, "-only [a-c]"))
	for _, flags := range []string{"-only (", "-shard 0/4", "-shard 5/4", "-shard 1", "-shard 1/4x", "-j 0", "-part none", "-part=", "wal.go"} {
		_, err := parseFlags(strings.Fields(flags))
		assert.Error(t, err, flags)
	}
}

func TestTheWeeklyRunTakesEveryMutantOnce(t *testing.T) {
	workflow := testdir.Text(t, "../../../../../.github/workflows/full.yml")
	names := map[mutant.Subject]string{}
	for _, job := range regexp.MustCompile(`make mutation FLAGS='(.*)'`).FindAllStringSubmatch(workflow, -1) {
		o, err := parseFlags(strings.Fields(job[1]))
		require.NoError(t, err)
		for _, subject := range o.subjects {
			names[subject] += chosen(t, job[1])
		}
	}
	for _, subject := range append(mutant.Parts(), mutant.Subject{}) {
		assert.ElementsMatch(t, []rune(chosen(t, "")), []rune(names[subject]), subject)
	}
}

func TestAMissingAnswerIsLateAndAWrongOneIsNot(t *testing.T) {
	cell := stages.Test{Checkers: []check.Checker{check.Witness("hello")}}
	for _, isLate := range []bool{false, true} {
		h := history.History{Events: []history.Event{{Kind: history.Broken, At: 1, Node: "hello", Text: "no", Late: isLate}}}
		assert.Equal(t, []finding{{Checker: "hello", Late: isLate}}, violations(cell, h), fmt.Sprint("late: ", isLate))
	}
}

func TestTheJudgeFindsAMutant(t *testing.T) {
	if !slow.Full() {
		t.Skip("it builds the judge: FULL=1")
	}
	root, err := filepath.Abs("../../../../..")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	for _, c := range []struct {
		subject          mutant.Subject
		only, file, test string
	}{
		{mutant.Subject{}, "store.go write: delete", "results.jsonl", "hello"},
		{shards, "parcel.go pack: parcel.Version", "results-shards.jsonl", "versions-grow"},
	} {
		o, err := parseFlags([]string{"-only", c.only})
		require.NoError(t, err)
		status, err := o.mutate(t.Context(), root, c.subject)
		require.NoError(t, err)
		assert.Equal(t, cmdline.ExitOK, status)

		saved, err := openResults(filepath.Join(".build", "mutated", c.file))
		require.NoError(t, err)
		assert.Equal(t, []string{c.test}, slices.Collect(maps.Values(saved.finders())))
		saved.close()
	}
}
