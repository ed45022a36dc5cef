package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/util/testdir"
)

func newSandbox(t *testing.T, step string) session {
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	s := session{root: root, step: step, scratch: t.TempDir(), isSandbox: true}
	require.NoError(t, s.build(t.Context()))
	s.program.Dir = t.TempDir() // for what it saves
	return s
}

// sandboxOf builds a step, and returns a function that types moves into a new sandbox and returns what the last has printed.
func sandboxOf(t *testing.T, step string) func(moves string) string {
	built := newSandbox(t, step)
	return func(moves string) string {
		s := built
		out := typeInto(t, &s, strings.Split(moves, "; ")...)
		built.heart = s.heart
		_, last, _ := strings.Cut(out[strings.LastIndex(out, "\n> ")+1:], "\n")
		return last
	}
}

func TestTheSandboxOfStep05(t *testing.T) {
	const (
		behind   = "cut n3; Alice: put seat Alice if absent; deliver; kill n1; heal; promote n3; "
		twoLeads = "cut n1 n3; promote n3; Bob: put seat Bob at n3; deliver; "
	)
	play := sandboxOf(t, "05")
	for moves, want := range map[string]string{
		"> alice: put seat Alice":        `^  n1 → n2: append entry 2 \(I am leader in term 1\)\n.*\n  Alice waits\n.*\n    n1  term 1  \[t1 config\] \(t1 seat=Alice\)  leader\n`,
		"put k v; drop n1 n2":            `^  n1 → n2: append entry 2 \(I am leader in term 1\) \(lost\)\n$`,
		"deliver":                        `^  no visible change; type wait .*\n$`,
		"heal":                           `^  no visible change\n$`,
		"cut n1 n2; cut n1 n3":           `leader, cut off\n`,
		"kill n2; undo":                  `^undone: kill n2\n.*\n.*\n    n2  term 1  \[t1 config\]\n`,
		"elect n2":                       `^error: "elect" is not a move.*\nTry put, get, net, deliver, drop, wait, cut, heal, kill, power-loss, start,\npromote, or help\n$`,
		"Alice put seat Alice":           `^error: missing colon after the client's name: type “Alice: put seat Alice”\n$`,
		"Bob: kill n1":                   `^error: a client cannot "kill". Try put, get, or help\n$`,
		"put k v; deliver; why":          `(?s)^    n2 runs handleAppendEntries, .*n2 runs appendEntries, .*Also ran:.*advanceCommitIndex`,
		"kill n2; why":                   `^  none of the step's main functions ran`,
		"Bob: put k v; kill n1":          `^  Bob gets no answer\n`,
		"Bob: put k v; deliver; kill n1": `^    `,
		"cut n2; promote n2; promote n3; deliver; heal; wait": `n3  term 2.n3 `,
		"put seat x":                            `\(t1 seat=x\)`,
		"get k at n7":                           `^error: "n7" is not a node`,
		"help all":                              `(?s)power-loss.*save NAME`,
		"promote n2; promote n3":                `(?s)several terms have the number 2.*n3 becomes leader in term 2.n3.*n2  term 2.n2  .*\(t2.n2 no-op\)`,
		"put k v; drop n1 n2; put k w; deliver": `n2 → n1: no, there is a gap: my log ends with entry 1\n`,
		"cut n1; put k v; promote n2; deliver; heal; put k w; deliver": `(?s)n1 → n2: no, my log differs from yours.*n1 truncates its log from entry 2: \(t1 k=v\)`,

		"put k v; kill N1; Promote n2; wait":                            `n3 appended entry 2 of term 1 during this move\n  n3 truncates its log from entry 2: \(t1 k=v\)\n`,
		"put k v; put k w if absent; deliver":                           `\[t1 k=v\] \[t1 k≠w\]  leader\n.*\(t1 k=w\)\n.*\n    maps  n1: \[k=v\] `,
		"put k v unsynced":                                              `\(t1 k=v\)  leader, synced to 1\n`,
		"put k v unsynced; power-loss n1":                               `\[t1 config\]  down\n`,
		"put k v unsynced; power-loss n1; start n1":                     `\(t1 no-op\)  leader\n`,
		"put k v; deliver; status":                                      `\n  n1    leader    1      2@1      2 `,
		"put k v; deliver; wait; get k at n2 level=session seen=2@1":    `^  Carol hears "v"\n$`,
		"put k v; deliver; wait; get k at n2 level=session seen=2@1.n1": `^  Carol hears "v"\n$`,
		"get k level=session seen=2@5":                                  `^error: no node has been leader in term 5\n`,
		"promote n2; promote n3; get k level=session seen=2@2":          `^error: several terms have the number 2: write 2.n2 or 2.n3\n`,
		"put k 1.n2; deliver; get k":                                    `^  Carol hears "1.n2"\n$`,
		"put k v; deliver; kill n1; get k":                              `^  Carol hears error: there is no leader\n$`,
		"wipe n1; start n1 new; deliver":                                `n2 → n1: no, my log belongs to another cluster\n`,
		"promote n2; promote n3; cluster; promote n3":                   `n3  term 2  `,
		"put k v; kill n2; reset; undo":                                 `^error: nothing to undo`,
		"cluster nodes=10":                                              `^error: a sandbox has at most 9 nodes`,
		"cluster nodes=9; kill n9":                                      `n9 .* down`,
		"fill n1 1048576":                                               `^error: in a sandbox, fill writes at most 100 keys`,
		"fill n1 1 size=1001":                                           `^error: in a sandbox, fill writes at most 1000 bytes`,
		"put k " + strings.Repeat("v", maxLine):                         `^error: a move has at most 4096 bytes`,

		behind + "deliver":                              `✗ A write is lost: Alice heard ok for “put seat Alice”, but the leader, n3, does\s+not have that write.\n$`,
		behind + "deliver; wait":                        `^[^✗]*$`,
		behind + "Bob: put seat Bob if absent; deliver": `Bob hears ok\n[^✗]*✗ Alice and Bob both heard ok for seat.\n$`,
		twoLeads + "Alice: get seat at n1":              `✗ A stale read: Alice heard not found for “get seat”, although Bob heard ok`,
		twoLeads + "Alice: get seat at n1 level=stale":  `^  Alice hears not found\n$`,
		twoLeads + "kill n3; wait 1ms":                  `^[^✗]*$`,
		twoLeads + "put seat Carol at n1; deliver; why": `(?s)^    n2 runs handleAppendEntries, .*no, I am already in term 2`,
	} {
		assert.Regexp(t, want, play(moves), moves)
	}
}

func TestEachHarmIsToldAndNamesWhoWasHurt(t *testing.T) {
	const (
		stale = "Alice: put a 1; deliver; cut n1; promote n2; deliver; Bob: put a 2; deliver; Alice: get a at n1; "
		read  = "Alice: put a 1; deliver; cut n3; Bob: put a 2; deliver n1 n2; kill n1; promote n2; start n1; wait; Carol: get a; "
		lost  = "Alice: put a 1; deliver n1 n2; deliver n2 n1; drop n1 n3; kill n1; promote n3; deliver; "
		later = "cut n3; put x 1; put y 1; Alice: put a 1; deliver; kill n1; heal; promote n3; deliver; "
		again = "Bob: put a 2; deliver n3 n2; deliver n2 n3; kill n3; start n1; wait; promote n1; wait"
	)
	play := sandboxOf(t, "05")
	for moves, want := range map[string]string{
		stale + "Alice: get a at n1":                                                  `✗ A stale read: Alice heard "1" for “get a”, although Bob heard ok`,
		stale + "kill n2; heal; wait; promote n1; wait":                               `✗ A write is lost: Bob heard ok`,
		read + "heal; promote n3; deliver":                                            `✗ A write is lost: Carol heard "2"`,
		strings.Replace(read, "put a 2", "delete a", 1) + "heal; promote n3; deliver": `✗ A write is lost: Carol heard not found`,

		strings.Replace(read, "get a", "get a level=stale", 1) + "heal; promote n3; deliver": `✗ A write is lost: Carol heard "2"`,

		"put a 1; deliver; cut n3; Alice: put a 2 if 2; deliver; kill n1; heal; promote n3; Bob: put a 3 if 2; deliver": `✗ Conflicting writes: Alice heard ok for “put a 2 if 2”, and Bob`,

		"Alice: put a 1; deliver; cut n3; Alice: put a 1; deliver; kill n1; heal; promote n3; deliver; Bob: get a": `^  Bob hears "1"\n$`,
		"put a 1; deliver; cut n3; put a 2; deliver; kill n1; heal; promote n3; Bob: put a 3 if absent; deliver":   `^[^✗]*Bob hears conflict[^✗]*✗ A write is lost[^✗]*$`,

		lost + again:  `✗ A write is lost: Bob heard ok`,
		later + again: `✗ A write is lost: Bob heard ok`,
	} {
		assert.Regexp(t, want, play(moves), moves)
	}
}

func TestTheSandboxOfStep06ShowsTheLabelAndNotWhereTheLogIsCut(t *testing.T) {
	play := sandboxOf(t, "06")
	assert.Regexp(t, `(?s)n1 …?.*\[t1 other\].*n1  snapshot: \[up to entry 13\]  live map: \[10 other keys\]`, play("fill; drop n1 n3; deliver"))
	assert.Contains(t, play("cluster nodes=5; fill; deliver"), "n1 takes a snapshot")
	assert.Regexp(t, `Alice hears ok\n.*\n.*\[t1 k=v\] \[t1 retry\]`, play("cluster; Alice: put k v; deliver; Alice: retry; deliver"))
	assert.Contains(t, play("cut n3; Alice: put k v; deliver; Bob: delete k at n2; kill n1; heal; promote n3; deliver"), "✗ A write is lost", "a refused delete excuses nothing")
	assert.Regexp(t, `Alice hears ok\n[^✗]*$`, play("Alice: put seat Alice if absent; fill; deliver; kill n1; start n1; Alice: retry; deliver"))
	assert.Contains(t, play("Alice: put a 1; deliver; Alice: connect; Alice: put a 2; deliver; get a"), `Carol hears "2"`)
	assert.Contains(t, play("Alice: connect; deliver; Alice: put a 1; deliver; Alice: connect; deliver; Alice: put a 2; deliver"), "Alice hears ok")
	assert.Equal(t, "  n1 gives up on n3, which is silent, and will keep no entries for it\n", play("cut n3; wait 15s"))
	assert.Equal(t, "  no visible change\n", play("cut n3; wait 5s"))
	assert.Contains(t, play("hold n3"), "n3 is now slow")
	assert.Regexp(t, `✗ A deleted key is back: Alice heard ok for “delete k”, but k holds "v" again.\n$`,
		play("Alice: put k v; wait; cut n3; Alice: delete k; deliver; kill n1; heal; promote n3; deliver"))
	assert.Contains(t, play("Alice: retry"), "Alice has written nothing yet")
	assert.Contains(t, play("put k v; retry"), "a retry needs a session")
}

func TestInTheSandboxAnElectionIsOneTryAndDeposesNoHealthyLeader(t *testing.T) {
	play := sandboxOf(t, "07")
	assert.Equal(t, "  time passes: 500ms\n  n2 still gets heartbeats from a leader, so it does not ask for votes\n", play("elect n2"))
	assert.Regexp(t, `(?s)n2: refuses n3: it heard from a leader .*n1  term 1 …\[t1 config\]  leader`, play("cut n1 n3; elect n3"))
	assert.Contains(t, play("timeout n2; deliver n2 n1"), "it was the leader itself when the request came")
	assert.Equal(t, "error: n2 is down\n", play("kill n2; elect n2"))
	assert.Equal(t, "error: n1 is already the leader\n", play("elect n1"))
	assert.NotContains(t, play("promote n2; elect n2"), "still gets heartbeats")

	refused := play("cut n3; put k v; deliver; kill n1; heal; elect n3")
	require.Contains(t, refused, "n2: refuses n3: a log that ends with entry 6 of term 1 is behind its own")
	assert.Equal(t, 1, strings.Count(refused, "would you vote"))
}

func TestTheSandboxOfStep07ShowsTheCause(t *testing.T) {
	play := sandboxOf(t, "07")
	for moves, want := range map[string]string{
		"kill n3; kill n1; start n1; elect n1; kill n1; start n3; elect n3":      `(?s)n2: refuses n3: it has already voted for n1 in term 2\n.*n1  term 2 .*n3  term 2 `,
		"cut n1; " + strings.Repeat("put seat Alice; ", 5) + "elect n2; deliver": `\(t1 seat=Alice\)….*\n    n2  term 2 …\[t2 no-op\] `,
		"cut n1; elect n2; deliver; Bob: get seat at n1; why":                    `(?s)^    n1 runs mayRead, .*stillLeads = false.*n1 runs ledAt, `,
		"cut n1; elect n2; why": `^[^✗]*n3 runs HandleRequestVote, `,
		"cluster nodes=9; join": `^error: a sandbox has at most 9 nodes`,
	} {
		assert.Regexp(t, want, play(moves), moves)
	}
}

func TestASandboxRefusesAMoveTooMany(t *testing.T) {
	s := newSandbox(t, "05")
	typeInto(t, &s)
	s.own = maxMoves
	assert.ErrorContains(t, s.move(t.Context(), "heal"), "at most 200 moves")
	assert.NoError(t, s.move(t.Context(), "status"), "it only looks")
}

func TestARunWithHarmIsSavedAsATestThatFailsThere(t *testing.T) {
	s := newSandbox(t, "05")
	const moves = "cut n3; Alice: put seat Alice if absent; deliver; kill n1; heal; promote n3; Bob: put seat Bob if absent; deliver; save twice"
	assert.Contains(t, typeInto(t, &s, strings.Split(moves, "; ")...), "a test that fails at the ✗")
	runs, err := s.program.Play(t.Context(), "TestScripts/twice")
	require.NoError(t, err)
	assert.True(t, runs[0].Failed())
	assert.Contains(t, runs[0].Tell(), "  Bob hears ok\n✗ Alice and Bob both heard ok for seat.\n")

	file := filepath.Join(s.program.Dir, "99-twice.txt")
	saved := testdir.Text(t, file)
	for name, script := range map[string]string{
		"the same moves without the harm":  strings.Replace(saved, "promote n3", "promote n2", 1),
		"as an older sandbox has saved it": strings.Replace(saved, storyrun.NobodyHurt+"\n", "", 1) + "Bob hears ok\n",
	} {
		require.NoError(t, os.WriteFile(file, []byte(script), 0o644))
		runs, err = s.program.Play(t.Context(), "TestScripts/twice")
		require.NoError(t, err)
		assert.False(t, runs[0].Failed(), name)
	}
}

func TestAPlainSandboxStaysPlainInANewClusterAndInASavedStory(t *testing.T) {
	built := newSandbox(t, "07")
	built.isPlain = true
	play := func(moves string) string {
		s := built
		return typeInto(t, &s, strings.Split(moves, "; ")...)
	}
	assert.Regexp(t, `n3 → n2: vote for me in term 2(?s:.*)n3  term 2 …\[t1 config\]  candidate\n`, play("timeout n3"))
	assert.Regexp(t, `n5  term 2 .*  candidate\n`, play("cluster nodes=5; timeout n5"))
	assert.Regexp(t, `n3 +candidate +2 `, play("timeout n3; status"))
	assert.Contains(t, play("timeout n3; why"), "n3 runs becomeCandidate")
	assert.Contains(t, play("cluster lease=300ms"), "start the sandbox without RAFT")

	// With the extensions, n1 would still lead, and Alice would hear ok.
	play("elect n3; Alice: put seat Alice at n1; save deposed")
	assert.Regexp(t, `cluster raft=plain\n(?s:.*)Alice hears error`, testdir.Text(t, filepath.Join(built.program.Dir, "99-deposed.txt")))
	runs, err := built.program.Play(t.Context(), "TestScripts/deposed")
	require.NoError(t, err)
	assert.False(t, runs[0].Failed(), runs[0].Tell())
}
