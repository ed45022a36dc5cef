package sandbox_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/sandbox"
	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster05"
	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// harms is an audience that keeps only the lines with a ✗.
type harms []string

func (*harms) Turn(string) {}

func (*harms) Heard(string) string { return "" }

func (h *harms) Show(format string, args ...any) {
	if line := fmt.Sprintf(format, args...); strings.HasPrefix(line, "✗") {
		*h = append(*h, line)
	}
}

var moves = []string{
	"put seat V at N", "put seat V if absent", "put seat V if absent at N", "delete seat", "get seat at N", "get seat",
	"get seat at N level=stale", "get k1", "fill", "put seat V", "get seat at N", "deliver N N", "drop N N", "wait 200ms",
	"cut N", "cut N", "cut leader", "cut N N", "kill N", "start N", "start N",
}

// harmIn makes random moves, among them the one that changes the leader. It returns them, and the harm.
func harmIn(begin func(script.Line) *script.World, change string, seed uint64) (made, harm []string) {
	random := rand.New(rand.NewPCG(seed, 0))
	w := begin(script.Line{Words: []string{"cluster"}})
	var n sandbox.Narrator
	n.Follow(w, (*harms)(&harm))
	for move := "cluster"; len(made) < 60; {
		words := strings.Fields(strings.Replace(move, "V", strconv.Itoa(len(made)), 1))
		for i := range words {
			words[i] = strings.Replace(words[i], "N", strconv.Itoa(1+random.IntN(3)), 1)
		}
		made = append(made, strings.Join(words, " "))
		client := "Alice"
		if move == "fill" {
			client = ""
		}
		n.Begin(client, words[0])
		_ = w.Do(script.Line{Words: words}) // many random moves are impossible
		n.End()

		move = []string{change, "deliver", "deliver", "heal", "", "", "", "", "", ""}[random.IntN(10)]
		move = cmp.Or(move, moves[random.IntN(len(moves))])
	}
	return made, harm
}

func TestNoMovesHurtAClientOfStep07(t *testing.T) {
	for seed := range uint64(60) {
		made, harm := harmIn(cluster07.Begin, "elect N", seed)
		require.Empty(t, harm, strings.Join(made, "\n"))
	}
}

func TestTheSameMovesHurtAClientOfStep05WhoseOperatorPromotesAnyNode(t *testing.T) {
	var all []string
	for seed := range uint64(250) {
		_, harm := harmIn(cluster05.Begin, "promote N", seed)
		all = append(all, harm...)
	}
	assert.NotContains(t, strings.Join(all, "\n"), "no order of the requests", "each ✗ must name what it contradicts")
	for _, kind := range []string{"A write is lost", "A stale read", "Conflicting writes"} {
		assert.Contains(t, strings.Join(all, "\n"), kind)
	}
}

func TestASessionReadFromBeforeWhatItsClientHasSeenIsHarm(t *testing.T) {
	for answeredFrom, want := range map[uint64]int{1: 1, 2: 0} {
		w := cluster05.Begin(script.Line{Words: []string{"cluster"}})
		var n sandbox.Narrator
		var harm harms
		n.Follow(w, &harm)
		n.Begin("Alice", "read")
		read := replication.Read{Level: replication.Session, Seen: node.Position{Index: 2}, Reply: func(replication.ReadResult) {}}
		watched := n.Watch(script.Line{Words: []string{"read", "n2", "seat"}}, w.Members[1], read).(replication.Read)
		watched.Reply(replication.ReadResult{At: node.Position{Index: answeredFrom}})
		assert.Len(t, harm, want)
	}
}
