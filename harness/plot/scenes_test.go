package main

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/history"
)

// The chapters tell each of these stories, in this order.
func TestTheScenesShowWhatTheChaptersSay(t *testing.T) {
	for scene, story := range map[string][]string{
		"05-write": {"put k = v", "entry 2 written", "entry 2 synced", "append 2", "ack 2", "entry 2 committed, applied", "ok, version 2", "ack 2", "committed 2", "✓"},
		"05-deposed": {
			"cut off", "promoted", "leader, term 2.n2", "no-op 3", "ack 3", "put k = new", "append 4", "ack 4", "ok, version 4", "get k", "old, version 2",
			"reconnected", "term 2.n2", "follower, term 2.n2", "✗",
		},
		"05-tail": {"cut off", "put k = lost", "ok, version 3", "no-op 3", "reconnected", "append 3..4", "log cut back to 2", "map begins again", "✗"},
		"06-transfer": {
			"joins", "a snapshot: 725 KiB", "I want it from 256 KiB on", "256 to 512 KiB", "I want it from 256 KiB on", "append 119..153", "✓",
		},
		"07-election": {
			"would you vote for me?", "I would", "candidate, term 2.n3", "vote for me", "follower, term 2.n3", "you have my vote",
			"leader, term 2.n3", "no-op 8", "ack 8", "entry 8 committed, applied", "✓",
		},
	} {
		var b bytes.Buffer
		require.NoError(t, run([]string{scene}, &b))
		requireXML(t, b.Bytes())
		rest := b.String()
		for _, label := range story {
			var found bool
			_, rest, found = strings.Cut(rest, ">"+label+"<")
			require.True(t, found, "%s: %q is missing or out of order", scene, label)
		}
	}
}

func TestTheOperationsOfAViolationAreRed(t *testing.T) {
	var b bytes.Buffer
	require.NoError(t, run([]string{"05-deposed"}, &b))
	assert.Equal(t, 2, strings.Count(b.String(), `<rect class="wrong"`))
}

func TestOnlyTheOkThatIsTakenBackIsRed(t *testing.T) {
	var b bytes.Buffer
	require.NoError(t, run([]string{"05-tail"}, &b))
	assert.Regexp(t, `wrong"[^>]*>ok, version 3<`, b.String())
	assert.Regexp(t, `client"[^>]*>ok, version 4<`, b.String())
}

func TestAMessageIsDrawnWhenItArrivesOrIsLost(t *testing.T) {
	all := func(history.Event) bool { return true }
	sc := scene{lanes: []string{"n1", "n2"}, from: all, until: says("note", "n2", "end"), shows: all}
	s, err := sc.sequence(&history.History{Events: []history.Event{
		{At: 1, Until: 5, Kind: history.Message, Node: "n1", To: "n2", Text: "slow"},
		{At: 2, Kind: history.Message, Node: "n2", To: "n1", Text: "gone"},
		{At: 3, Until: 4, Kind: history.Message, Node: "n1", To: "n3", Text: "to a node without a lane"},
		{At: 4, Until: 9, Kind: history.Message, Node: "n1", To: "n2", Text: "too late"},
		{At: 6, Kind: "note", Node: "n2", Text: "end"},
	}}, nil)
	require.NoError(t, err)
	assert.Equal(t, []row{{2, "n2", "n1", "lost", "gone"}, {5, "n1", "n2", "message", "slow"}, {6, "n2", "", "note", "end"}}, s.rows)
}

func TestARunWithoutWhatASceneIsAboutIsRefused(t *testing.T) {
	h := &history.History{Events: []history.Event{{Kind: "fault", Node: "n1", To: "n2", Text: "split"}}}
	_, err := scenes()["05-tail"].sequence(h, nil)
	assert.ErrorContains(t, err, "ends")
	_, err = scenes()["05-write"].sequence(h, nil)
	assert.ErrorContains(t, err, "begins")
}
