package judge

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
)

func namesOf(tests []placedTest) (names []string) {
	for _, test := range tests {
		names = append(names, test.Name)
	}
	return names
}

func TestTheReaderHearsFirstAboutTheNewestTests(t *testing.T) {
	for first, o := range map[string]options{
		"kill":        {step: 4},
		"rules":       {step: 7},
		"multi-key":   {step: stages.Last},
		"spare-disks": {step: stages.Last, part: course.Members},
	} {
		o.outputDir = t.TempDir()
		names := namesOf(o.byUrgency(o.tests()))
		assert.Equal(t, []string{"hello", "baseline", first}, names[:3])
		assert.ElementsMatch(t, namesOf(o.tests()), names, "a green verdict must still mean every test")
	}
}

func TestWhatWasRedLastTimeComesFirst(t *testing.T) {
	o := options{step: 7, outputDir: t.TempDir()}
	tests := o.tests()
	for name, kind := range map[string]string{"disk-full": cause.Verdict, "half-a-transfer": cause.Verdict, "lost-reply": history.Seen} {
		file := o.historyPath(tests[slices.Index(namesOf(tests), name)])
		require.NoError(t, cmdline.WriteHistory(file, history.History{Header: history.Header{Store: o.storeDigest()}, Events: []history.Event{{Kind: kind}}}))
		require.NoError(t, os.WriteFile(historyPagePath(file), nil, 0o644))
	}

	ordered := o.byUrgency(tests)
	assert.Equal(t, "disk-full", ordered[2].Name)
	assert.Equal(t, "4. a write-ahead log (failed last time)", ordered[2].heading)
	assert.Equal(t, newest, ordered[3].urgency, "a green run that was viewed has a page too")
	assert.Equal(t, "half-a-transfer", ordered[len(ordered)-1].Name, "a planned failure stays at the end")

	for _, other := range []options{{command: []string{"./other"}}, {workDir: "other"}} {
		other.step, other.outputDir = o.step, o.outputDir
		assert.Equal(t, newest, other.byUrgency(tests)[2].urgency, "another store was red")
	}
}

func TestTheEarliestRedStageLeads(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ fourth, third, second, want string }{
		{"✗", "✓", "✓", `^✗ fourth: [^✓✗]*$`},
		{"✗", "✗", "✓", `^… fourth failed, [^✓✗]* ✗ third: [^✓✗]*$`},
		{"✗", "✗", "✗", `^… fourth failed, [^✓✗]* ✗ second: [^✓✗]*$`},
		{"✓", "✓", "✓", `^✓ fourth: Well\? ` + aboveOlderStages + ` ✓ third: Well\? ✓ second`},
	} {
		tests := []placedTest{scripted("fourth", c.fourth), scripted("third", c.third), scripted("second", c.second)}
		for i, u := range []urgency{newest, older, older} {
			tests[i].level, tests[i].urgency = 4-i, u
		}
		j, out := newJudgeRun(t)
		j.foundationWait = time.Hour
		_, err := j.runTests(t.Context(), tests)
		require.NoError(t, err)
		assert.Regexp(t, c.want, unwrapped(out.String()))
	}
}

func TestASlowFoundationDoesNotHoldBackAFailure(t *testing.T) {
	t.Parallel()
	red, slow := scripted("red", "✗"), scripted("slow", "✗")
	red.level, slow.level, slow.urgency = 3, 2, older
	slow.Run = onceClosed(nil, slow.Run)
	j, out := newJudgeRun(t)
	j.foundationWait = time.Millisecond
	_, err := j.runTests(t.Context(), []placedTest{red, slow})
	require.NoError(t, err)
	assert.Regexp(t, `^✗ red: `, unwrapped(out.String()))
}

func TestOnlyAFailureIsSaidToBreak(t *testing.T) {
	for mark, heading := range map[string]string{"✗": "What still breaks", "✓": aboveUnbroken} {
		next := scripted("next", mark)
		next.failsByDesign, next.heading = true, "What still breaks"
		j, out := newJudgeRun(t)
		_, err := j.runTests(t.Context(), []placedTest{scripted("first", "✓"), next})
		require.NoError(t, err)
		assert.Contains(t, unwrapped(out.String()), "Well? "+heading+" "+mark+" next")
	}
}

func TestLaterRulesMayFollowFromTheFirst(t *testing.T) {
	broken := history.Event{Kind: raftrules.Name, Code: string(raftrules.Broken)}
	kept := history.Event{Kind: raftrules.Name, Code: string(raftrules.Kept)}
	assert.Empty(t, adviseOnLaterRules(history.History{Events: []history.Event{broken, kept}}))
	assert.NotEmpty(t, adviseOnLaterRules(history.History{Events: []history.Event{broken, kept, broken}}))
}
