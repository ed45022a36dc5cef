package script_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster05"
)

func line(text string) script.Line {
	first, below, _ := strings.Cut(text, "\n")
	return script.Line{Words: strings.Fields(first), Input: below}
}

// play returns a cluster after the moves, with the text of the last.
func play(t *testing.T, moves string) *script.World {
	w := cluster05.Begin(line("cluster"))
	for move := range strings.SplitSeq("cluster; "+moves, "; ") {
		w.Text.Reset()
		require.NoError(t, w.Do(line(move)), move)
	}
	return w
}

func TestTheShellsWordsMeanWhatTheyDoThere(t *testing.T) {
	for moves, want := range map[string]string{
		"cut n1 n2 n3; put k v; net":                      `^no messages in flight`,
		"cut leader; heal 2; put k v; net":                `^n1 → n2.*\n\(1 in flight`,
		"cut 1 2; cut 1 3; heal 1 3; put k v; net":        `^n1 → n3.*\n\(1 in flight`,
		"put k v; put k w if 99; settle":                  `"w".*: conflict`,
		"put k v; put k w if absent; settle":              `"w".*: conflict`,
		"put k v; delete k if 2; settle; get k":           `not found`,
		"put k v; write n1\nput k w if 99; settle":        `"w".*: conflict`,
		"put if=9 unsynced; settle; get if=9":             `"unsynced"`,
		"put k v unsynced; pass 1ms; net":                 `^n1 → n2.*entry 2`,
		"cut 2; put k v; heal; wait 1s; status":           `n2 +follower +1.n1 +2@`,
		"put k v at n2":                                   `^n2: put.*not the leader`,
		"put k at at n1 if absent; deliver; get k at n1":  `"at"`,
		"put k v; deliver; net":                           `^no messages in flight`,
		"put k v; wait; get k at n2 level=stale":          `^n2: read "k": "v"`,
		"fill; deliver; get k10":                          `"x{100}"`,
		"kill leader; status":                             `n1 +down`,
		"pause 2; put k v; settle":                        `n2 +follower +1.n1 +1@`,
		"pause 2; put k v; settle; resume 2":              `I have 2`,
		"cut 2; put k v; settle; kill 1; promote longest": `(?s)n3: is leader in term 2.n3.*n2: is a follower in term 2.n3`,
	} {
		assert.Regexp(t, want, play(t, moves).Text.String(), moves)
	}
}

func TestAWordOrLineThatWouldNotBeUsedIsRefusedBeforeAnythingHappens(t *testing.T) {
	for _, text := range []string{
		"", "fly", "cut", "cut n1 n9", "kill n1 n2", "heal all", "settle 2s", "pass -1s", "disk n1 ful",
		"put k", "put k two words", `put k "v"`, "put k v if", "put k v if soon", "put k v if=1 if=2", "put k v as=s",
		"read n1 k level=fresh", "read n1 k seen=x", "read n1 k seen=9@1.n1", "deliver n1 n2 all", "fill n1 many",
		"cluster nodes=0", "cluster nodes=1000", "cluster lease=1s",
		"status\ncut n1", "write n1\nput k v\nsettle", "write n1 put a 1\nput b 2",
	} {
		w := play(t, "heal")
		assert.Error(t, w.Do(line(text)), text)
		assert.Empty(t, w.Text.String(), text)
		assert.Empty(t, w.Cuts, text)
	}
}

func TestAnImpossibleMoveSaysWhy(t *testing.T) {
	assert.ErrorContains(t, play(t, "wipe n2").Do(line("rot n2")), "is empty")
	assert.ErrorContains(t, play(t, "pause n1").Do(line("put b 2 unsynced")), "is paused")
}

func TestUntilStopsAtANewMessageAndLeavesItInFlight(t *testing.T) {
	for moves, want := range map[string]string{
		"cut n3; put k v; pass until n1 sends n2 AppendEntries; net":          `^n1 → n2.*entry 2.*\nn1 → n2.*no entries.*\n\(2 in flight`,
		"cut n3; put k v; wait until n2 sends leader AppendEntriesReply; net": `^n2 → n1.*I have 2\n\(1 in flight`,
	} {
		assert.Regexp(t, want, play(t, moves).Text.String(), moves)
	}
}

func TestUntilGivesUpOnAMessageThatNeverComes(t *testing.T) {
	w := play(t, "heal")
	assert.ErrorContains(t, w.Do(line("wait until n1 sends n2 Apend")), `"Apend" is not one of AppendEntries, AppendEntriesReply`)
	assert.ErrorContains(t, w.Do(line("wait until n1 sends n2 SnapshotOffer")), "no new SnapshotOffer is in flight from n1 to n2")
	assert.Empty(t, w.Text.String(), "heartbeats are hidden")
	assert.ErrorContains(t, w.Do(line("pass until n2 sends n1 AppendEntriesReply")), "after 10s")
	assert.ErrorContains(t, play(t, "kill n1").Do(line("wait until leader sends n2 AppendEntries")), "there is no leader")
}

func TestUnsyncedWritesShareATurnAndNoAnswerIsLost(t *testing.T) {
	assert.Regexp(t, `"a" "1": done.*\n.*"b" "2": done`, play(t, "put a 1 unsynced; put b 2 unsynced; sync n1; settle").Text.String())
	assert.Regexp(t, `^no messages in flight`, play(t, "put a 1 unsynced; put b 2 unsynced; net").Text.String())
}

func TestARefusedLineSaysWhichWordIsWrong(t *testing.T) {
	for text, want := range map[string]string{
		"wait 2":            `"2" is not a duration such as 2s or 50ms. Usage:` + "\n  wait TIME\n  wait|pass until NODE sends NODE MESSAGE",
		"cluster nodes=100": `"100" is not a number of nodes from 1 to 99. Usage:` + "\n  cluster [nodes=NODES] [acks=ACKS] [batch=NUMBER] [cold]",
		"cut n1 n9":         `"n9" is not a node; use n1 to n3, or leader. Usage:` + "\n  cut NODE NODE...",
		"put k":             "VALUE is missing. Usage:\n  put KEY VALUE [if VERSION] [at NODE]",
		"put k v if soon":   `"soon" is not a version; use a number or absent. Usage:` + "\n  put KEY VALUE [if VERSION] [at NODE]",
		"kill n1 n2":        `unexpected "n2". Usage:` + "\n  kill NODE",
	} {
		assert.EqualError(t, play(t, "heal").Do(line(text)), want)
	}
}

func TestAnUnknownCommandDoesNotRunAsAnother(t *testing.T) {
	w := play(t, "put k v; settle")
	assert.ErrorContains(t, w.Do(line("incr k")), `"incr" is not a command`)
	assert.ErrorContains(t, w.Do(line("write n1 incr k")), `unexpected "incr"`)
	assert.ErrorContains(t, w.Do(line("write n1\nincr k")), `unexpected "incr"`)
	assert.Empty(t, w.InFlight)
}

func TestHelpLeadsWithOneVerbOfEachPairAndExplainsEveryVerb(t *testing.T) {
	everyday, others, _ := strings.Cut(play(t, "help").Text.String(), "For finer moves")
	for first, second := range map[string]string{"deliver": "stabilize", "wait": "pass", "kill": "crash"} {
		assert.Regexp(t, `(?m)^`+first, everyday)
		assert.NotRegexp(t, `(?m)^`+second, everyday)
		assert.Contains(t, others, second)
	}

	all, _ := play(t, "heal").Verbs()
	for _, verb := range all {
		assert.Regexp(t, `(?m)^(\S+\|)?`+verb+`\b(.*\n)+    \w`, play(t, "help "+verb).Text.String())
	}
}
