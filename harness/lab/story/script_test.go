package story

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/internal/tale"
)

// verdicts plays a script in which "echo" answers with its words, and returns all that was judged.
func verdicts(t *testing.T, script string) (kinds []tale.Kind, err error) {
	s := &Story{t: t, heard: map[string]string{}}
	err = s.play(tale.ParseScript(strings.Split(script, "; ")), func(client string, words []string) error {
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
	for _, e := range tale.Only(s.tale.Events, tale.Right, tale.Wrong, tale.Misread, tale.Failure, tale.Impossible) {
		kinds = append(kinds, e.Kind)
	}
	return kinds, err
}

func TestAStoryIsJudgedByTheLatestAnswerAndPlaysToItsEnd(t *testing.T) {
	for script, want := range map[string][]tale.Kind{
		"Bob: echo ok, at 3; Bob hears error or ok":                  {tale.Right},
		"Bob: echo okay; Bob hears ok":                               {tale.Wrong},
		"Bob: echo ok; Bob: wait; Bob hears ok; Bob hears no answer": {tale.Wrong, tale.Right},
		"Bob: echo ok; Bbo hears no answer":                          {tale.Misread},
		"cannot; panic; Bob: echo ok; Bob hears ok":                  {tale.Impossible, tale.Failure, tale.Right},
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
