package judge

import (
	"errors"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/describe"
)

// This file holds what is particular to -raft and -map, which are for a Raft that was not written along the pages.

// checkAnyRaft refuses flags that do not go with -raft.
func (t *options) checkAnyRaft() error {
	if t.anyRaft && (t.step != 0 || t.level != 0 || t.cluster || t.part != "" || t.challenge != "" || t.printJSON) {
		return errors.New("-raft chooses the tests by itself, and gives no points: leave out -stage, -level, -cluster, -part, -challenge and -json")
	}
	if t.anyRaft && t.failFast {
		return errors.New("-raft needs to run every rule test to tell a design choice from a bug: leave out -failfast")
	}
	return nil
}

// proposesMap reports whether the store's messages call for another map than the one that was given.
func (v verdict) proposesMap() bool {
	return v.result == grade.Inconclusive && eventsOf(v.History, cause.MapProposal) != nil
}

// mapRemarks returns a list of what the judge has to say about the store's names, or nil.
func (v verdict) mapRemarks() (lines []string) {
	for _, e := range eventsOf(v.History, cause.MapRemark) {
		lines = append(lines, listItem("- ", e.Text)...)
	}
	return lines
}

// explainProposal says what the judge cannot read, and gives the command with which it can.
func (t *options) explainProposal(v verdict) string {
	const (
		intro = "Not yet. Your Raft uses its own names or numbering. That is fine, but the judge needs to know them before it can test it:"
		outro = "Check that against your code. Then run the judge again with these settings:"
	)
	settings := textsOf(v.History, cause.MapProposal)[0]
	again := t.typedCommand + t.seedVariable() + " MAP=" + settings
	if t.typedCommand == "" {
		again = "-map " + describe.Word(settings)
	} else if t.onlyScenario != "" {
		again += " ONLY=" + t.onlyScenario
	}
	return indent(wrap(intro), v.mapRemarks(), []string{outro}, []string{again})
}

// explainUnreadable returns what follows a test that was skipped because no map fits, or "".
func (v verdict) explainUnreadable() string {
	const outro = "Until it can read your messages, the judge goes by what your store tells its clients, and cannot name a broken rule."
	if v.mapRemarks() == nil {
		return ""
	}
	return "\n" + indent(v.mapRemarks(), wrap(outro))
}

// withFirstTest puts the first test for any Raft before another. Under a wrong map, any other may blame a right Raft.
func (t *options) withFirstTest(test placedTest) []placedTest {
	first := t.allTests(0)[0]
	first.heading = ""
	if !t.anyRaft || test.Name == first.Name {
		return []placedTest{test}
	}
	return []placedTest{first, test}
}
