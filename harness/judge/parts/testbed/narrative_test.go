package testbed

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

// tellAnswer adds a request to the narrative, as if group a had answered it with a status.
func tellAnswer(s *Script, q Request, status int) *Line {
	line := Line{From: q.Sender, To: "a", Topic: q.Topic}
	return s.Tell(line.answered(q, Answer{Status: status, text: fmt.Sprint(status)}))
}

func TestANarrativeKeepsTheLastRequestBeforeASilence(t *testing.T) {
	s, _, _ := startFake(t, nil)
	s.Omit(tellAnswer(s, Get("ann"), 200))
	s.Omit(tellAnswer(s, Get("bob"), 421))
	tellAnswer(s, Get("tom"), 0)
	s.FailAbout("tom", "“get tom” got no answer")
	assert.Equal(t, []string{"get bob ⇒ 421", "get tom ⇒ 0"}, texts(s.Narrative()))
	assert.True(t, s.Narrative()[1].Failed)
}

func TestANarrativeKeepsARefusedWriteThatNoReadHasCleared(t *testing.T) {
	s, _, _ := startFake(t, nil)
	s.Omit(tellAnswer(s, Put("tom", "1"), 423))
	s.Omit(tellAnswer(s, Get("tom"), 200))
	s.Omit(tellAnswer(s, Delete("tom"), 423))
	tellAnswer(s, Get("tom"), 404)
	s.Fail("“get tom” is wrong")
	assert.Equal(t, []string{"delete tom ⇒ 423", "get tom ⇒ 404"}, texts(s.Narrative()))
}

func TestALongNarrativeDropsTheReadsOfOtherKeys(t *testing.T) {
	s, _, _ := startFake(t, nil)
	tellAnswer(s, Delete("tom"), 204)
	tellAnswer(s, Get("ann"), 200)
	for i := range ShortNarrative {
		tellAnswer(s, Get(fmt.Sprint(i)), 423)
	}
	tellAnswer(s, Get("tom"), 200)
	s.Fail("“get tom” is wrong")
	assert.Equal(t, []string{"delete tom ⇒ 204", "get ann ⇒ 200", "get tom ⇒ 200"}, texts(s.Narrative()))
	assert.True(t, s.Narrative()[0].Related)
}
