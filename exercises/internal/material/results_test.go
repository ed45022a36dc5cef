package material

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	prompt = regexp.MustCompile(`^(\d?)[$>] `)
	// startsAfresh matches a command that needs nothing from before it. Steps 01 and 03 keep no data.
	startsAfresh = regexp.MustCompile(`^1?\$ (make (fresh-|sandbox-|run-[13])|go run \./(harness|steps/03))`)
)

// commands returns what the slide has a class with Go type, with the prompts.
func (s slide) commands() []string {
	return slices.DeleteFunc(slices.Clone(s.Type), func(line string) bool { return strings.HasPrefix(line, "or: ") })
}

func (s slide) isExperiment() bool {
	return s.Type != nil
}

// experiment is some slides with commands, and the result that ends them.
type experiment struct {
	phase    string
	number   int // of its first slide, within the phase
	slides   []slide
	commands []string
	result   slide
}

func (p plan) experiments() (all []experiment) {
	for _, phase := range p.Phases {
		e := experiment{phase: phase.Title}
		for i, s := range phase.Slides {
			switch {
			case s.isExperiment():
				e.number = cmp.Or(e.number, i+1)
				e.slides = append(e.slides, s)
				e.commands = append(e.commands, s.commands()...)
			case e.slides != nil:
				e.result = s
				all = append(all, e)
				e = experiment{phase: phase.Title}
			}
		}
	}
	return all
}

// asks reports whether the slide has the class predict something.
func (s slide) asks() bool {
	return s.Result == "" && (s.Predict != "" || s.Round > 0 || s.Puzzle != "")
}

// An experiment may take several slides, and may itself settle a question.
func TestAResultFollowsEveryExperimentAndEveryQuestion(t *testing.T) {
	for _, p := range plans(t) {
		for _, phase := range p.Phases {
			for i, s := range phase.Slides {
				var next slide
				if i+1 < len(phase.Slides) {
					next = phase.Slides[i+1]
				}
				switch {
				case s.isExperiment():
					goesOn := next.isExperiment() && !startsAfresh.MatchString(next.Type[0])
					assert.True(t, goesOn || next.Result != "" && next.Output != nil, "%s, %s: no result with output follows slide %d", p.Name, phase.Title, i+1)
				case s.asks():
					assert.True(t, next.isExperiment() || next.Result != "", "%s, %s: no result follows slide %d", p.Name, phase.Title, i+1)
				}
			}
		}
	}
}

func TestAPairCanJoinAtEveryPhase(t *testing.T) {
	for _, p := range workshops(t) {
		begun := map[string]bool{}
		for _, e := range p.experiments() {
			if !begun[e.phase] {
				assert.Regexp(t, startsAfresh, e.commands[0], e.phase)
			}
			begun[e.phase] = true
		}
	}
}

// harness/selftest/readme types the notes' experiments into terminals, and compares the answers.
func TestTheSlidesHaveTheExperimentsOfTheNotes(t *testing.T) {
	for _, p := range workshops(t) {
		if p.Name == planOfPuzzles {
			continue
		}
		notes := matches(t, `(?s)<!-- plan: `+p.Name+` -->(.*?)\*\*Next:`, allNotes(t))[0]
		transcripts := matches(t, "(?s)<!-- Experiment -->\n```text\n(.*?)```", notes)
		require.Len(t, transcripts, len(p.experiments()), p.Name)
		for i, e := range p.experiments() {
			assert.Equal(t, matches(t, `(?m)^(\d?[$>] .*)`, transcripts[i]), e.commands, "%s, %s", p.Name, e.phase)
			assert.True(t, isExcerpt(e.result.Output, strings.Split(transcripts[i], "\n")), "%q is not in:\n%s", e.result.Output, transcripts[i])
		}
	}
}

// The projector shows a phase's title above its questions, and announces it during the phase before.
func TestNoTitleNamesAnOutcome(t *testing.T) {
	outcome := regexp.MustCompile(`(?i)\b(lose|lost update|split|stale|torn|fencing|skew|phantom)\b`)
	for _, p := range plans(t) {
		for _, phase := range p.Phases {
			assert.NotRegexp(t, outcome, phase.Title, p.Name)
		}
	}
	for _, round := range rounds(t) {
		assert.NotRegexp(t, outcome, round)
	}
}

func TestTheProjectorHasTheWholeGame(t *testing.T) {
	var shownRules string
	var shownRounds []string
	for _, s := range planCalled(t, "Election game").slides() {
		if s.Rules != "" {
			shownRules += rules(t, s.Rules)
		}
		if s.Round > 0 {
			shownRounds = append(shownRounds, rounds(t)[s.Round-1])
			assert.NotEmpty(t, s.Picture, "round %d has no cards", s.Round)
		}
	}
	assert.Equal(t, strings.Join(allRules(t), ""), shownRules)
	assert.Equal(t, rounds(t), shownRounds)
}

func TestAnExcerptKeepsEachReplyWithItsCommand(t *testing.T) {
	transcript := []string{"> put a 1", "ok, version 1", "> put a 2 if absent", "conflict"}
	assert.True(t, isExcerpt([]string{"> put a 1", "ok, version …"}, transcript))
	assert.False(t, isExcerpt([]string{"> put a 1", "ok"}, transcript))
	assert.False(t, isExcerpt([]string{"> put a 1", "conflict"}, transcript))
	assert.False(t, isExcerpt([]string{"> put a 2 if absent", "> put a 1"}, transcript))
}

// isExcerpt reports whether a transcript has these lines, in this order and under the same commands.
// In the excerpt, "…" stands for any text.
func isExcerpt(excerpt, transcript []string) bool {
	rest := underCommands(transcript)
	for _, line := range underCommands(excerpt) {
		pattern := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(line), "…", ".*") + "$")
		i := slices.IndexFunc(rest, pattern.MatchString)
		if i < 0 {
			return false
		}
		rest = rest[i+1:]
	}
	return true
}

// underCommands prefixes each line with the command that it belongs to.
func underCommands(lines []string) (prefixed []string) {
	var command string
	for _, line := range lines {
		if prompt.MatchString(line) {
			command = line
		}
		prefixed = append(prefixed, command+"\n"+line)
	}
	return prefixed
}
