package raftwatch_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// afterAChange is breach for a cluster whose members may have changed.
func afterAChange(script func(*play)) string {
	return breach(func(p *play) {
		p.MembersMayChange()
		script(p)
	})
}

func TestNoRuleBlamesAQuorumThatMayHaveChanged(t *testing.T) {
	for blame, script := range map[string]func(*play){
		"with 1 of 3 votes": func(p *play) { p.RecordSent(1, 2, appending(2, at(3, 1), 0)) },
		"only 1 of 3 nodes": func(p *play) { p.RecordSent(1, 2, appending(1, at(3, 1), 4, at(4, 1))) },
	} {
		assert.Contains(t, breach(script), blame)
		assert.Empty(t, afterAChange(script), blame)
	}
}

func TestAnEntryOnAMajorityOfTheFirstMembersMayBeReplacedAfterAChange(t *testing.T) {
	assert.Empty(t, afterAChange(func(p *play) {
		p.call(1, 2, appending(1, at(3, 1), 0, at(4, 1)), true)
		p.call(3, 2, appending(2, at(3, 1), 0, at(4, 2)), true)
	}))
}

func TestTheRulesThatCountNothingOutlastAChange(t *testing.T) {
	for want, script := range map[string]func(*play){
		"A term has at most one leader": func(p *play) { p.RecordSent(3, 2, appending(1, at(0, 0), 0)) },
		"has already voted for n1":      func(p *play) { p.vote(3, 2, 1, at(3, 1)) },
		"A committed entry never changes": func(p *play) {
			p.RecordSent(1, 3, appending(1, at(3, 1), 4, at(4, 1))) // n1 may be the only member by now
			p.RecordSent(2, 3, appending(2, at(3, 1), 0, at(4, 2)))
		},
	} {
		assert.Contains(t, afterAChange(script), want)
	}
}
