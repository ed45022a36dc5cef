package boxes

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/lab/termname"
)

func entries(first int, contents ...string) (all []diagram.Entry) {
	for i, content := range contents {
		all = append(all, diagram.Entry{Index: first + i, Term: 1, Content: content})
	}
	return all
}

func TestLogsAreDrawnSideBySide(t *testing.T) {
	logs := []diagram.Log{
		{Name: "n1", Term: 1, Role: diagram.Leader, Compacted: 3, Entries: entries(4, "Alice", "a long\x1b value"), Commit: 4, Unsynced: 1},
		{Name: "n2", Term: 1, Entries: entries(1, "config", "Bob", "Carol"), Commit: 2},
		{Name: "n3", Term: 1, Role: diagram.Down, Entries: entries(1, "config")},
		{Name: "n4"},
	}
	assert.Equal(t, `
                 3          4          5
    n1  term 1 …[≡]        [t1 Alice] (t1 a long\x1b va…)  leader, synced to 4
    n2  term 1 …(t1 Carol)
    n3  term 1 …                                           down, ends at 1
    n4  term 0                                             empty
`, "\n"+drawLogs(logs, 2, termname.Set{}))
}

func TestALongLogShowsItsEnd(t *testing.T) {
	long := diagram.Log{Name: "n1", Entries: entries(1, strings.Fields(strings.Repeat("other ", 999)+"last")...)}
	drawn := drawLogs([]diagram.Log{long}, 1, termname.Set{})
	assert.Regexp(t, `1000\n    n1  term 0 …\(t1 other\).*\(t1 last\)\n$`, drawn)
	assert.Less(t, len(drawn), 160)
}

func TestTheLeadersEndAndTheFirstConflictShowBesideALongerLog(t *testing.T) {
	old := diagram.Log{Name: "n1", Term: 1, Entries: entries(1, strings.Fields(strings.Repeat("other ", 30))...)}
	leader := diagram.Log{Name: "n2", Term: 2, Role: diagram.Leader, Entries: entries(1, strings.Fields(strings.Repeat("other ", 9))...)}
	for i := 3; i < 9; i++ {
		leader.Entries[i].Term, leader.Entries[i].TermName = 2, "2.n2"
	}
	assert.Regexp(t, `^ +4 +9 .* 30\n.*\n    n2  term 2 …\(t2 other\)…\(t2 other\) +leader\n$`, drawLogs([]diagram.Log{old, leader}, 1, termname.Set{}))
}

func TestOnlyALaneThatHasChangedIsDrawn(t *testing.T) {
	same := diagram.Lane{Name: "map", Boxes: []diagram.Box{{Text: "seat"}}}
	queue := diagram.Lane{Owner: "n1", Name: "queue", Boxes: []diagram.Box{{Text: "Bob", Note: "waits", Style: diagram.Pending}}}
	var out strings.Builder
	ShowChanges(&out, []diagram.State{{Lanes: []diagram.Lane{same}}}, []diagram.State{{Lanes: []diagram.Lane{same, queue, {Name: "files"}}}})
	assert.Equal(t, "    n1 queue: (Bob, waits)\n", out.String())
}
