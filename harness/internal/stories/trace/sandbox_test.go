package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// sandboxOf builds a step, and returns a function that types moves into a new sandbox and returns what the last has printed.
func sandboxOf(t *testing.T, step string) func(moves string) string {
	built := newSession(t, step)
	built.isSandbox = true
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
		"> alice: put seat Alice":               `^  n1 → n2: take entry 2 \(term 1\)\n.*\n  Alice waits\n.*\n    n1  term 1  \[t1 config\] \(t1 Alice\)  leads\n`,
		"put k v; drop n1 n2":                   `^  n1 → n2: take entry 2 \(term 1\) \(lost\)\n$`,
		"deliver":                               `^  no message is under way\n$`,
		"heal":                                  `^  nothing changes that you can see\n$`,
		"cut n1 n2; cut n1 n3":                  `leads, cut off\n`,
		"kill n2; undo":                         `^undone: kill n2\n.*\n.*\n    n2  term 1  \[t1 config\]\n`,
		"elect n2":                              `^error: "elect" is not a move.*\nTry put, get, net, deliver, drop, wait, cut, heal, kill, start, promote, or help\n$`,
		"Bob: kill n1":                          `^error: a client cannot "kill". Try put, get, or help\n$`,
		"put k v; deliver; why":                 `^    n2 runs appendEntries, .*\n(     .*\n)+(  \w.*\n)+$`,
		"kill n2; why":                          `^  none of the step's main functions has run`,
		"put seat x":                            `\(t1 x\)`,
		"get k at n7":                           `^error: "n7" is not a node`,
		"help all":                              `(?s)power-loss.*save NAME`,
		"promote n2; promote n3":                `(?s)Two terms have the number 2.*n3 leads in term 2.n3.*n2  term 2.n2  .*\(t2.n2 no-op\)`,
		"put k v; drop n1 n2; put k w; deliver": `n2 → n1: no, there is a gap: my log ends with entry 1\n`,
		"cut n1; put k v; promote n2; deliver; heal; put k w; deliver": `(?s)n1 → n2: no, my log differs from yours.*n1 erases the end of its log`,

		behind + "deliver":                              `✗ A write is lost: Alice heard ok for “put seat Alice”, but n3 leads without it.\n$`,
		behind + "deliver; wait":                        `^[^✗]*$`,
		behind + "Bob: put seat Bob if absent; deliver": `Bob hears ok\n[^✗]*✗ Alice and Bob have both heard ok for seat.\n$`,
		twoLeads + "Alice: get seat at n1":              `✗ A stale read: Alice heard not found for “get seat”, although Bob heard ok`,
		twoLeads + "Alice: get seat at n1 level=stale":  `^  Alice hears not found\n$`,
		twoLeads + "kill n3; wait 1ms":                  `^[^✗]*$`,
		twoLeads + "put seat Carol at n1; deliver; why": `(?s)^    n2 runs receiveAppend, .*no, it is term 2 now`,
	} {
		assert.Regexp(t, want, play(moves), moves)
	}
}

func TestTheSandboxOfStep06ShowsTheLabelAndNotWhereTheLogIsCut(t *testing.T) {
	play := sandboxOf(t, "06")
	assert.Regexp(t, `(?s)n1 …?.*\[t1 other\].*n1  snapshot: \[up to entry 13\]  map: \[10 other keys\]`, play("fill; drop n1 n3; deliver"))
	assert.Regexp(t, `Alice hears ok\n[^✗]*$`, play("Alice: put seat Alice if absent; fill; deliver; kill n1; start n1; Alice: retry; deliver"))
	assert.Contains(t, play("Alice: retry"), "Alice has written nothing yet")
	assert.Contains(t, play("put k v; retry"), "a retry needs a session")
}

func TestInTheSandboxAnElectionIsOneTryAndDeposesNoHealthyLeader(t *testing.T) {
	play := sandboxOf(t, "07")
	assert.Equal(t, "  time passes: 500ms\n  n2 still hears from a leader, so it asks for no votes\n", play("elect n2"))
	assert.Regexp(t, `(?s)n2 → n3: no, I heard from a leader .*n1  term 1 …\[t1 config\]  leads`, play("cut n1 n3; elect n3"))

	refused := play("cut n3; put k v; deliver; kill n1; heal; elect n3")
	require.Contains(t, refused, "n2 → n3: no, your log is behind mine, which ends with entry 7 of term 1\n")
	assert.Equal(t, 1, strings.Count(refused, "would you vote"))
}
