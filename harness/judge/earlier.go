package judge

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/textfile"
)

// This file explains a ✗ in a test of an earlier stage. More often than not, that test has only tripped over new code.

// suspicion is what points from a red test of an earlier stage to code that was written later.
type suspicion struct {
	stage   int    // the stage that the test, or its broken rule, belongs to
	greenAt int    // the stage as which the store last passed the test; 0 if it never has
	uses    string // sentences on what the run has used of the stages since then, the newest first, each after a space

	usesCurrent bool // those include the stage that the reader is working on
}

// suspect returns the suspicion about a violation. It is zero unless the test belongs to an earlier stage.
func (t *options) suspect(test placedTest, f check.Finding, h history.History) suspicion {
	s := suspicion{stage: test.level, greenAt: t.greenAt(test)}
	if test.Kind == stages.Rules {
		s.stage = stageOfBrokenRule(h)
	}
	isBeyondStages := t.part != "" || t.challenge != ""
	if s.stage == 0 || s.stage > t.step || s.stage == t.step && !isBeyondStages {
		return suspicion{}
	}
	if s.greenAt < s.stage { // the rule was not asked then
		s.greenAt = 0
	}

	passed := max(s.stage, s.greenAt)
	if !isBeyondStages {
		passed = min(passed, t.step-1) // the reader is still working on this one
	}
	for stage := t.step; stage > passed; stage-- {
		if what := describeUse(stage, stage == t.step, f, h); what != "" {
			s.uses += fmt.Sprintf(" The run used what stage %02d adds: %s", stage, what)
			s.usesCurrent = s.usesCurrent || stage == t.step
		}
	}
	return s
}

// stageOfBrokenRule returns the stage of the first rule that was broken, or 0.
func stageOfBrokenRule(h history.History) (stage int) {
	fmt.Sscanf(cmp.Or(rulesMarked(h, raftrules.Broken)...), string(raftrules.Broken)+" %d.", &stage)
	return stage
}

// pointsToNewCode reports whether there is a reason to look at the current stage before the test's own.
func (s suspicion) pointsToNewCode() bool { return s.greenAt > 0 || s.usesCurrent }

// String returns a paragraph, or "" if nothing is known.
func (s suspicion) String() string {
	if s.greenAt == 0 && s.uses == "" {
		return ""
	}
	text := fmt.Sprintf("This check is from stage %02d, but the cause may be in newer code.", s.stage)
	if s.greenAt > 0 {
		text = fmt.Sprintf("This check is from stage %02d, and it passed when you judged this store as stage %02d. Unless the bug is intermittent, it is in what you have changed since then.", s.stage, s.greenAt)
	}
	return text + s.uses
}

// advise returns the paragraphs about the cause of a violation, the best evidence first. Some may be empty.
func (t *options) advise(test placedTest, f check.Finding, out rig.Outcome) []string {
	hint, s := t.hint(test.Test, f, out), t.suspect(test, f, out.History)
	if s.String() != "" && guide.IsUnproven(hint) {
		return []string{guide.Before(s.String(), hint)}
	}
	return []string{hint, s.String()}
}

// greenPath returns the file that holds the stage as which this store last passed a test with this seed.
func (t *options) greenPath(test placedTest) string {
	return filepath.Join(t.outputPath("green"), fmt.Sprintf("%s-%s-%d", t.storeDigest(), test.Name, t.seed))
}

// greenAt returns that stage, or 0.
func (t *options) greenAt(test placedTest) int {
	text, _ := os.ReadFile(t.greenPath(test)) // there is none before the first ✓
	stage, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	return stage
}

// rememberGreen notes that the store has passed a test of a stage. The rules up to a task are only a part of their test.
func (t *options) rememberGreen(test placedTest) error {
	if t.step == 0 || test.level > t.step || t.lastRules != (stageTask{}) {
		return nil
	}
	return textfile.Write(t.greenPath(test), fmt.Sprintln(t.step))
}
