package story

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/lab/story/storyrun"
)

// verdicts plays a script in which "echo" answers with its words, and returns all that was judged.
func verdicts(t *testing.T, script string) (kinds []storyrun.Kind, err error) {
	s := &Story{t: t, heard: map[string]string{}, spellings: map[string][]string{}}
	err = s.play(storyrun.ParseScript(strings.Split(script, "; ")), func(client string, words []string) error {
		switch words[0] {
		case "echo":
			s.Answer(client, strings.Join(words[1:], " "))
		case "panic":
			panic("no")
		case "cannot":
			return errors.New("no")
		case "gibberish":
			return ErrMisread
		}
		return nil
	})
	for _, e := range storyrun.Only(s.run.Events, storyrun.Right, storyrun.Wrong, storyrun.Misread, storyrun.Failure, storyrun.Impossible) {
		kinds = append(kinds, e.Kind)
	}
	return kinds, err
}

func TestAStoryIsJudgedByTheLatestAnswerAndPlaysToItsEnd(t *testing.T) {
	for script, want := range map[string][]storyrun.Kind{
		"Bob: echo ok, at 3; Bob hears error or ok":                                       {storyrun.Right},
		`Bob: echo "Alice", at 3; Bob hears Alice; Bob hears Ali`:                         {storyrun.Right, storyrun.Wrong},
		`Bob: echo "a or b"; Bob hears ok or "a or b"; Bob hears “a or b”; Bob hears "a"`: {storyrun.Right, storyrun.Right, storyrun.Wrong},
		"Bob: echo okay; Bob hears ok":                                                    {storyrun.Wrong},
		"Bob: echo ok; Bob: wait; Bob hears ok; Bob hears no answer":                      {storyrun.Wrong, storyrun.Right},
		"Bob: echo ok; Bbo hears no answer":                                               {storyrun.Misread},
		"cannot; panic; Bob: echo ok; Bob hears ok":                                       {storyrun.Impossible, storyrun.Failure, storyrun.Right},
	} {
		got, err := verdicts(t, script)
		assert.NoError(t, err)
		assert.Equal(t, want, got, script)
	}
}

func TestALineThatCannotBeReadEndsTheStory(t *testing.T) {
	got, err := verdicts(t, "gibberish; Bob: echo ok; Bob hears ok")
	assert.ErrorIs(t, err, ErrMisread)
	assert.Empty(t, got)
}
