package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/yours/mutant"
	"zeyrho/harness/scenario"
)

func chosen(t *testing.T, flags string) (names string) {
	o, err := parseFlags(strings.Fields(flags))
	require.NoError(t, err)
	var all []mutant.Mutant
	for _, letter := range "abcdefghijklmnop" {
		all = append(all, mutant.Mutant{Name: string(letter)})
	}
	for _, m := range o.choose(all, map[string]string{"b": "It is fine."}) {
		names += m.Name
	}
	return names
}

func TestTheFlagsChooseMutants(t *testing.T) {
	assert.Equal(t, "abc", chosen(t, "-only [a-c]"))
	assert.Equal(t, "ac", chosen(t, "-only [a-c] -skip-listed"))
	for _, flags := range []string{"-only (", "-shard 0/4", "-shard 5/4", "-shard 1", "-shard 1/4x", "-j 0", "wal.go"} {
		_, err := parseFlags(strings.Fields(flags))
		assert.Error(t, err, flags)
	}
}

func TestTheWeeklyRunTakesEveryMutantOnce(t *testing.T) {
	workflow, err := os.ReadFile("../../../../../.github/workflows/full.yml")
	require.NoError(t, err)
	var names string
	for _, job := range regexp.MustCompile(`make mutation FLAGS='(.*)'`).FindAllStringSubmatch(string(workflow), -1) {
		names += chosen(t, job[1])
	}
	assert.ElementsMatch(t, []rune(chosen(t, "")), []rune(names))
}

func TestAMissingAnswerIsLateAndAWrongOneIsNot(t *testing.T) {
	cell := scenario.Cell{Checkers: []check.Checker{check.Witness("hello")}}
	for _, isLate := range []bool{false, true} {
		h := history.History{Events: []history.Event{{Kind: history.Broken, At: 1, Node: "hello", Text: "no", Late: isLate}}}
		assert.Equal(t, []finding{{Checker: "hello", Late: isLate}}, violations(cell, h), fmt.Sprint("late: ", isLate))
	}
}

func TestTheJudgeFindsAMutant(t *testing.T) {
	if testing.Short() {
		t.Skip("it builds the judge: FULL=1")
	}
	root, err := filepath.Abs("../../../../..")
	require.NoError(t, err)
	stage, err := mutant.Original(root)
	require.NoError(t, err)
	all, err := stage.Mutants()
	require.NoError(t, err)
	o, err := parseFlags([]string{"-only", "store.go write: delete"})
	require.NoError(t, err)
	one := o.choose(all, nil)
	require.Len(t, one, 1)

	t.Chdir(t.TempDir())
	status, err := o.judgeMutants(t.Context(), root, stage, one, nil)
	require.NoError(t, err)
	assert.Equal(t, cmdline.ExitOK, status)
	saved, err := openResults(".build/mutated/results.jsonl")
	require.NoError(t, err)
	defer saved.close()
	assert.Equal(t, one[0].Name+"  [hello: hello]", saved.get(one[0].Name).String())
}
