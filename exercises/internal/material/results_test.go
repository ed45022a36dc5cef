package material

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

var (
	forTheTerminal = regexp.MustCompile(`^(make|go|kill -9|\./zeyrho) `)
	// The judge and the exercises run the students' code, so nobody knows what they will print.
	runsOurStore = regexp.MustCompile(`^(> |\$ go run \./(harness|steps))`)
	prompt       = regexp.MustCompile(`^[$>] `)
)

// commands returns what the slide has a class with Go type.
func (s slide) commands() []string {
	return slices.DeleteFunc(slices.Clone(s.Type), func(line string) bool { return strings.HasPrefix(line, "or: ") })
}

// prompted returns the slide's commands, each after the terminal's prompt or the store's.
func (s slide) prompted() (lines []string) {
	for _, command := range s.commands() {
		if forTheTerminal.MatchString(command) {
			lines = append(lines, "$ "+command)
		} else {
			lines = append(lines, "> "+command)
		}
	}
	return lines
}

func (s slide) isExperiment() bool {
	return slices.ContainsFunc(s.prompted(), runsOurStore.MatchString)
}

// asks reports whether the slide has the class predict something. The playground's puzzles are homework.
func (s slide) asks() bool {
	tour := s.Tour != "" && !strings.HasPrefix(s.Tour, "challenge")
	return s.Result == "" && (s.Predict != "" || s.Round > 0 || s.Drawing || s.Matrix || tour)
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
					goesOn := next.isExperiment() && !forTheTerminal.MatchString(next.Type[0])
					assert.True(t, goesOn || next.Result != "" && next.Output != nil, "%s, %s: no result with output follows slide %d", p.Name, phase.Title, i+1)
				case s.asks():
					assert.True(t, next.isExperiment() || next.Result != "", "%s, %s: no result follows slide %d", p.Name, phase.Title, i+1)
				}
			}
		}
	}
}

func TestEveryExperimentOnFailoverStartsClean(t *testing.T) {
	for _, phase := range failover(t).Phases {
		begun := phase.Title == "Fencing" // the second half of Split brain
		for _, s := range phase.Slides {
			if s.isExperiment() && !begun {
				assert.Regexp(t, `^make fresh-`, s.Type[0], phase.Title)
			}
			begun = s.isExperiment()
		}
	}
}

func TestTheProjectorHasTheWholeGame(t *testing.T) {
	var shownRules string
	var shownRounds []string
	for _, s := range failover(t).slides() {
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

// harness/listings replays the pages' transcripts, and laptops_test.go those of three-laptops.md.
func TestEveryOutputIsFromATranscript(t *testing.T) {
	for _, p := range plans(t) {
		for _, phase := range p.Phases {
			for _, s := range phase.Slides {
				if s.Output == nil {
					continue
				}
				page, heading, _ := strings.Cut(cmp.Or(s.From, "workshop.md: "+phase.Title), ": ")
				blocks := matches(t, "(?s)```(?:console|text)\n(.*?)```", section(t, repository+"/docs/"+page, heading))
				transcript := strings.Split(strings.Join(blocks, ""), "\n")
				assert.True(t, isExcerpt(s.Output, transcript), "%s, %s does not have:\n%s", page, heading, strings.Join(s.Output, "\n"))
			}
		}
	}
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
