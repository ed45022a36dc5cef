package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/story/storyrun"
)

// In these, C stands for a client, K for a key, V for a value, and N for a node. A semicolon parts two moves.
var (
	requests   = []string{"C: put K V", "C: put K V if absent", "C: put K V if absent", "C: get K", "C: get K", "C: delete K"}
	onNetwork  = []string{"C: put K V at N", "C: get K at N", "deliver", "deliver", "deliver N N", "wait", "cut N", "heal", "kill N", "start N"}
	movesOfAny = map[string][]string{
		"04": slices.Concat(requests, []string{"sync", "sync", "sync", "sync", "kill;start", "power-loss;start"}),
		"05": slices.Concat(requests, onNetwork, []string{"promote N", "cut n3;C: put K V;deliver;heal;promote n3;deliver", "C: put K V;cut leader;promote N;heal;wait", "C: put K V;kill leader;promote N;wait"}),
		"06": slices.Concat(requests, onNetwork, []string{"promote N", "fill", "C: retry", "C: put K V;kill leader;promote N;deliver"}),
		"07": slices.Concat(requests, onNetwork, []string{"elect N", "cut leader;C: put K V;elect N;heal;wait"}),
	}
	oddValues = []string{"Alice", "1.n2", "2@1.n1", `"a or b"`, `"a, b: c"`, `"two  spaces"`, `""`, `"line\nbreak"`, "“curly”", "ok", "#", `"not found"`}
)

func randomMoves(step string, seed uint64) (moves []string) {
	random := rand.New(rand.NewPCG(seed, 0))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	for len(moves) < 40 {
		moves = append(moves, strings.Split(regexp.MustCompile(`[CKVN]`).ReplaceAllStringFunc(pick(movesOfAny[step]...), func(name string) string {
			return map[string]string{"C": pick("Alice", "Bob"), "K": pick("seat", "seat", `"a b"`), "V": pick(oddValues...), "N": pick("n1", "n2", "n3")}[name]
		}), ";")...)
	}
	return moves
}

var (
	indexRow = regexp.MustCompile(`(?m)^ {10,}(?:\d+ +)*(\d+)$`)
	mention  = regexp.MustCompile(`\bentr(?:y|ies \d+ to) (\d+)`)
	erasure  = regexp.MustCompile(`(n\d) truncates its log from entry (\d+): (.*)`)
	answered = regexp.MustCompile(`(?m)^  (\w+) (hears|waits|gets no answer)`)
)

// checkLines checks what a sandbox has printed, and returns how many erasures it has seen.
func checkLines(t *testing.T, out string) (erasures int) {
	drawn := 0 // the highest index in any picture so far
	for move := range strings.SplitSeq(out, "\n> ") {
		for _, m := range indexRow.FindAllStringSubmatch(move, -1) {
			index, _ := strconv.Atoi(m[1])
			drawn = max(drawn, index)
		}
		for _, m := range mention.FindAllStringSubmatch(move, -1) {
			index, _ := strconv.Atoi(m[1])
			assert.LessOrEqual(t, index, drawn, "no picture has reached that entry:\n%s", move)
		}
		assert.Equal(t, strings.Count(move, " truncates "), len(erasure.FindAllString(move, -1)), move)
		for _, m := range erasure.FindAllStringSubmatch(move, -1) {
			erasures++
			assert.Regexp(t, `^[\[(]t\d`, m[3], "it must show what it erases")
		}

		fates := map[string]string{}
		for _, m := range answered.FindAllStringSubmatch(move, -1) {
			assert.Empty(t, fates[m[1]], "a request has two fates:\n%s", move)
			fates[m[1]] = m[2]
		}
	}
	return erasures
}

// checkErasures checks that a node erases only what the picture before the move has in its row, or what a line says it has taken.
func checkErasures(t *testing.T, s *session) {
	for i, move := range s.shown[1:] {
		pictures := storyrun.Only(s.shown[i], storyrun.Picture)
		text := storyrun.Text(move)
		for _, m := range erasure.FindAllStringSubmatch(text, -1) {
			id, _ := strconv.Atoi(m[1][1:])
			index, _ := strconv.Atoi(m[2])
			if pictures[len(pictures)-1].State.Logs[id-1].Last() < index {
				assert.Contains(t, text, m[1]+" appended entry ")
			}
		}
	}
}

// seen returns what the clients have heard, and the harm.
func seen(events []storyrun.Event) (all []string) {
	for _, e := range events {
		if e.Kind == storyrun.Answer || isHarm(e) {
			all = append(all, e.Client+strings.TrimPrefix(e.Text, storyrun.HarmMark))
		}
	}
	return all
}

func TestAfterRandomMovesTheLinesAgreeWithThePicturesAndTheSavedRunReplays(t *testing.T) {
	var erasures, harms int
	for _, step := range []string{"04", "05", "06", "07"} {
		built := newSandbox(t, step)
		for seed := range uint64(3) {
			t.Run(fmt.Sprint(step, "/", seed), func(t *testing.T) {
				s, name := built, fmt.Sprint("random-", seed)
				out := typeInto(t, &s, append(randomMoves(step, seed), "save "+name)...)
				erasures += checkLines(t, out)
				checkErasures(t, &s)

				runs, err := s.program.Play(t.Context(), "TestScripts/"+name)
				require.NoError(t, err, out)
				assert.Equal(t, seen(slices.Concat(s.shown...)), seen(runs[0].Events))
				isHurt := strings.Contains(out, "\n✗")
				assert.Equal(t, isHurt, runs[0].Failed(), runs[0].Tell())
				if isHurt {
					harms++
					assert.Contains(t, "05 06", step, "only an operator can hurt a client:\n%s", out)
				}
			})
		}
	}
	assert.Positive(t, erasures)
	assert.Positive(t, harms)
}
