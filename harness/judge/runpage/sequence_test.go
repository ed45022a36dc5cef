package runpage_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/browsertest"
)

// yourRun returns a run of a reader's cluster, in which the events come a millisecond apart.
func yourRun(events ...history.Event) *history.History {
	for i := range events {
		events[i].At = int64(i+1) * 1e6
		if events[i].Kind == history.Message {
			events[i].Until = events[i].At + 1
		}
	}
	return &history.History{Header: history.Header{Column: feature.YourNodes, World: "real"}, Events: events}
}

func started(node string) history.Event {
	return history.Event{Kind: history.Start, Node: node, Text: "is started"}
}

func request(from, to, text string) history.Event {
	return history.Event{Kind: history.Message, Node: from, To: to, Text: text, Code: cause.Narrative}
}

func judged(checker, text string) history.Event {
	return history.Event{Kind: cause.Verdict, Node: checker, Text: text}
}

// matches returns what the first group of a pattern matches, each time.
func matches(pattern, text string) (all []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return all
}

// failedMove is a run of a script in which the step of a mover has the given words.
func failedMove(words string) *history.History {
	return yourRun(
		started("a.n1"), started("a.n2"), started("map.n1"), started("map.n2"),
		request("operator", "map.n2", "move t to a ⇒ 200"),
		history.Event{Kind: history.Exit, Node: "map.n2", Text: "is killed"},
		request("mover", "a", words),
		request("client", "map", "get tom ⇒ 421"),
		judged(guide.ScriptChecker, words),
	)
}

func TestANarrativeHasALaneForEverybody(t *testing.T) {
	text := written(t, failedMove("freeze t, move 1 ⇒ 200"), nil)
	assert.Equal(t, []string{"operator", "mover", "client", "a", "map.n1", "map.n2"}, matches(`class="lane">([^<]*)`, text))
	assert.Equal(t, []string{"--left: 0; --length: 5", "--left: 1; --length: 2", "--left: 2; --length: 2"}, matches(`class="arrow" style="([^"]*)`, text))
	assert.Equal(t, []string{"down", "down marked"}, matches(`<i class="(down[^"]*)"></i><span`, text))

	d := dataOf(t, text)
	assert.Equal(t, []string{"a.n1", "a.n2", "map.n1", "map.n2"}, d.Nodes)
	assert.Empty(t, d.Messages.From, "a request is not a message between nodes")
}

func TestThePageLeadsWithTheJudgesVerdict(t *testing.T) {
	h := yourRun(
		started("n1"), started("n2"),
		history.Event{Kind: history.Message, Node: "n1", To: "n2", Text: "heartbeat"},
		history.Event{Kind: history.Broken, Node: raftwatch.Checker, To: "n1", Text: "n1 lacks an entry"},
		request("bob", "n1", "put seat ⇒ 204"),
		history.Event{Kind: history.Broken, Node: guide.ScriptChecker, Text: "The seat was sold twice."},
		judged(guide.ScriptChecker, "The seat was sold twice."),
		judged(guide.ScriptChecker, "Commit an entry first.\n  a quotation"),
	)
	findings := check.Judge(h, check.Witness(raftwatch.Checker), check.Witness(guide.ScriptChecker), check.Witness("frame"))
	text := written(t, h, findings)
	assert.Equal(t, []string{"The seat was sold twice."}, matches(`class="reason">([^<]*)`, text))
	assert.Contains(t, text, `<p>Commit an entry first.</p><pre class="printed">  a quotation</pre>`)
	assert.NotContains(t, text, "lacks an entry", "the judge has set the rule aside")
	assert.Contains(t, text, `"breach":-1`)
	assert.Empty(t, matches(`(script:|: violation|: inconclusive\.)`, withoutScripts(text)))
}

func TestAnEarlierAttemptIsNotBlamed(t *testing.T) {
	h := failedMove("freeze t, move 1 ⇒ 200")
	stale := []check.Finding{{Checker: "linearizability", Verdict: check.Violation, Ops: []int{0}}}
	for call, blamed := range map[int64]int{1e6: 0, 6e6: 1} {
		h.Ops = []history.Op{{Phase: "aside", Kind: history.Get, Key: "k", Call: call, Return: call, Outcome: history.OK, Status: history.Absent}}
		assert.Len(t, dataOf(t, written(t, h, stale)).Blamed, blamed)
	}
}

func TestAConversationFoldsItsRepeats(t *testing.T) {
	var events []history.Event
	for range 10 {
		events = append(events,
			history.Event{Kind: history.Message, Node: "n2", To: "n1", Text: "heartbeat"},
			history.Event{Kind: history.Message, Node: "n1", To: "n2", Text: "ack"})
	}
	text := written(t, yourRun(events...), nil)
	assert.Equal(t, []string{"heartbeat", "ack", "… 18 more like these"}, matches(`class="words"><b>[^<]*</b> ([^<]*)`, text))
	assert.Equal(t, []string{"arrow back", "arrow"}, matches(`class="(arrow[^"]*)`, text))
}

func TestAStoresWordsStayText(t *testing.T) {
	const evil = `</script><img id=injected>"`
	h := failedMove(evil + "\n" + evil)
	h.Events = append(h.Events, yourRun(request(evil, "a", evil), judged(evil, evil)).Events...)
	text := written(t, h, nil)
	assert.NotContains(t, text, "<img")
	assert.Equal(t, 2, strings.Count(text, "</script>"), "the data and the program")
}

func TestTheStepsFitOnAPhoneAndOpenAtTheirEnd(t *testing.T) {
	b := browsertest.Start(t, 390, 800)
	events := failedMove(strings.Repeat("x", 200)).Events
	for range 50 {
		events = append(events, request("coordinator", "a.n2", "commit T1 ⇒ 200"))
	}
	show(t, b, yourRun(events...), nil, "")
	assert.Equal(t, "0", b.Value(`document.documentElement.scrollWidth - document.documentElement.clientWidth`))
	assert.Equal(t, "true", b.Value(`{ const bottom = s => document.querySelector(s).getBoundingClientRect().bottom;
		Math.abs(bottom(".sheet") - bottom("li.step:last-child")) < 3 }`))
	assert.Contains(t, b.Value(`drawn.join(" ")`), "a.n1 a.n2 map.n1 map.n2")
}

func TestAFailedRunVouchesForNoGuarantee(t *testing.T) {
	text := written(t, failedMove("A retry got another answer."), []check.Finding{{Checker: "sessions", Verdict: check.Pass}})
	assert.NotContains(t, withoutScripts(text), "sessions")
}

func TestTheFailedRequestIsMarked(t *testing.T) {
	h := failedMove("freeze t, move 1 ⇒ 409")
	freeze := h.Events[6]
	h.Events = append(h.Events, history.Event{Kind: cause.FailedLine, At: freeze.At, Text: freeze.Text})
	assert.Equal(t, []string{"✗ mover → a"}, matches(`class="step failed".*<b>([^<]*)`, written(t, h, nil)))
}
