package history_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/internal/history"
)

type bars = []history.Op

func put(value, begin, end int) history.Op {
	return history.Op{Kind: history.Put, Value: value, Begin: begin, End: end}
}

func get(value, begin, end int) history.Op {
	return history.Op{Kind: history.Get, Value: value, Begin: begin, End: end}
}

// words formats an operation, as in "put 39, 0 to 9".
func words(op history.Op) string {
	if op.End == history.Never {
		return fmt.Sprintf("%s %d, %d to Never", op.Kind, op.Value, op.Begin)
	}
	return fmt.Sprintf("%s %d, %d to %d", op.Kind, op.Value, op.Begin, op.End)
}

// draw returns a history as a timeline, with one line for each operation.
func draw(ops bars) string {
	const scale = 3 // columns for each tick of the clock
	last := 0
	for _, op := range ops {
		last = max(last, op.Begin)
		if op.End != history.Never {
			last = max(last, op.End)
		}
	}

	var picture strings.Builder
	for _, op := range ops {
		bar := "|"
		if op.End == history.Never {
			bar += strings.Repeat("-", scale*(last-op.Begin)) + "-->"
		} else if op.End > op.Begin {
			bar += strings.Repeat("-", scale*(op.End-op.Begin)-1) + "|"
		}
		fmt.Fprintf(&picture, "  %-20s%s%s\n", words(op), strings.Repeat(" ", scale*op.Begin), bar)
	}
	return picture.String()
}

// judge fails the test unless the checker's verdict on ops is want. why explains that verdict in the failure message.
func judge(t *testing.T, value int, ops bars, want bool, why string) {
	t.Helper()
	got, err := history.Check(value, ops)
	if err != nil {
		t.Fatal(err)
	}
	if got == want {
		return
	}
	verdict := "You return true, but this history is not linearizable."
	if want {
		verdict = "You return false, but this history is linearizable."
	}
	t.Fatalf("The key holds %d at first.\n%s%s\n%s", value, draw(ops), verdict, why)
}

// yes and no assert that a history is, or is not, linearizable. The key holds 40 at first.
func yes(t *testing.T, why string, ops ...history.Op) { judge(t, 40, ops, true, why) }
func no(t *testing.T, why string, ops ...history.Op)  { judge(t, 40, ops, false, why) }

func TestWhoAsksFirstNeedNotBeServedFirst(t *testing.T) {
	yes(t, "Alice sent her put before Bob sent his get, but his may take effect first.", get(40, 2, 8), put(39, 0, 6))
}

func TestBarsThatOverlapTakeEffectInAnyOrder(t *testing.T) {
	yes(t, "The put could take effect first, but then the get is wrong. The other order works.", put(39, 0, 6), get(40, 2, 8))
	yes(t, "Bob is answered first, but Alice's put may take effect before his get.", put(39, 0, 6), get(39, 2, 4))
	yes(t, "Bob asked first, but Alice's put may take effect before his get.", get(39, 0, 4), put(39, 2, 6))
	yes(t, "This is the chapter's history 1. All three bars overlap, so the order can be: get 40, put 39, get 39.",
		put(39, 0, 9), get(39, 2, 5), get(40, 4, 7))
}

func TestBarsThatDoNotOverlapKeepTheirOrder(t *testing.T) {
	yes(t, "The get begins after the put has ended, and sees its value.", put(39, 0, 2), get(39, 3, 5))
	no(t, "Alice had her ok before Carol asked, so Carol must see 39.", put(39, 0, 2), get(40, 3, 5))
	no(t, "The get had its answer before anybody sent 39.", get(39, 0, 2), put(39, 3, 5))
	no(t, "Nobody has put 38.", put(39, 0, 5), get(38, 1, 4))
	no(t, "The put of 38 has replaced 39 before the get begins.", put(39, 0, 1), put(38, 2, 3), get(39, 4, 5))
	no(t, "The put ends before the get of 40 begins. The long get overlaps both, but that changes nothing.",
		put(39, 1, 2), get(39, 0, 9), get(40, 4, 5))
}

func TestAWriteThatAnybodyHasSeenHasHappened(t *testing.T) {
	no(t, "This is the chapter's history 2. Each get would be fine alone, but Bob has seen 39 before Carol asks.",
		put(39, 0, 9), get(39, 2, 4), get(40, 5, 7))
	no(t, "A put takes effect only once, so 39 cannot come back after 38.",
		put(39, 0, 9), put(38, 0, 9), get(39, 1, 2), get(38, 3, 4), get(39, 5, 6))
}

func TestBarsThatTouchOverlap(t *testing.T) {
	yes(t, "Both bars include time 3, so the get may come first.", put(39, 0, 3), get(40, 3, 5))
	yes(t, "Both bars include time 3, so the put may come first.", get(39, 0, 3), put(39, 3, 5))
	yes(t, "All three may take effect at time 3, in the order: get 40, put 39, get 39.", get(39, 3, 3), put(39, 3, 3), get(40, 3, 3))
	no(t, "The middle bar touches both others, but the put still ends before the last get begins.",
		put(39, 0, 2), get(40, 2, 4), get(40, 4, 6))
}

func TestAPutWithoutAnAnswerTakesEffectLateOrNever(t *testing.T) {
	lost := put(39, 2, history.Never)
	yes(t, "This is the chapter's history 3. The put may take effect between the two gets.", lost, get(40, 3, 4), get(39, 6, 7))
	yes(t, "The put may never take effect.", lost, get(40, 3, 4), get(40, 6, 7))
	yes(t, "One put takes effect, and the other never does.", lost, put(38, 2, history.Never), get(38, 3, 4), get(38, 6, 7))
	no(t, "The put has taken effect once a get has seen it, answered or not.", lost, get(39, 3, 4), get(40, 6, 7))
	no(t, "Not even a put without an answer takes effect before it is sent.", get(39, 0, 1), lost)
}

func TestOneOrderThatWorksIsEnough(t *testing.T) {
	yes(t, "The put of 39 may take effect first.", put(39, 0, 4), put(38, 1, 5), get(38, 6, 7))
	yes(t, "The put of 38 may take effect first, although the other order looks fine until the get.", put(39, 0, 4), put(38, 1, 5), get(39, 6, 7))
	no(t, "Either put may take effect last, but not both.", put(39, 0, 4), put(38, 1, 5), get(39, 6, 7), get(38, 8, 9))
	yes(t, "The last get sees the put of 40, not the value that the key held at first.", put(39, 0, 1), put(40, 2, 3), get(40, 4, 5))
	yes(t, "The two equal puts are two operations: one comes before 38, and one after.",
		put(39, 0, 9), put(39, 0, 9), put(38, 0, 9), get(39, 1, 2), get(38, 3, 4), get(39, 5, 6))
}

func TestAHistoryMayBeEmptyUnsortedOrFull(t *testing.T) {
	yes(t, "There are no operations, so there is no wrong answer.")
	yes(t, "The get sees what the key held at first.", get(40, 0, 1))
	no(t, "The key has only ever held 40.", get(39, 0, 1))
	yes(t, "The put comes first in time, although it is last in ops.", get(39, 3, 4), put(39, 0, 1))
	no(t, "The put comes first in time, although it is last in ops.", get(40, 3, 4), put(39, 0, 1))

	var puts bars
	for value := 1; value < history.MaxOps; value++ {
		puts = append(puts, put(value, 0, 5))
	}
	yes(t, "The put of 1 may take effect last.", append(puts, get(1, 6, 7))...)
	yes(t, "The get may take effect before all the puts.", append(puts, get(40, 5, 7))...)
	no(t, "Whichever put takes effect last, 40 is gone.", append(puts, get(40, 6, 7))...)
}

// Short histories come first, so that a failure is easy to read.
func TestRandomHistoriesGetPorcupinesVerdict(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 6))
	for length := 1; length <= history.MaxOps; length++ {
		rounds := 1000
		if length > 6 { // fewer long histories, because a solution may try every order
			rounds = 20
		}

		verdicts := map[bool]int{}
		for range rounds {
			value, ops := random.IntN(3), randomBars(random, length)
			want := porcupineAccepts(value, ops)
			verdicts[want]++
			judge(t, value, ops, want, "That is the verdict of Porcupine, the checker that the harness uses. Try to place the dots with a pencil.")
		}
		if len(verdicts) < 2 {
			t.Fatalf("All random histories of %d operations have the same verdict, so they test too little.", length)
		}
	}
}

// randomBars returns a random history. It uses few values and few times, so that values repeat and many
// operations begin just as others end.
func randomBars(random *rand.Rand, length int) (ops bars) {
	for range length {
		value, begin := random.IntN(3), random.IntN(8)
		end := begin + random.IntN(5)
		choices := bars{get(value, begin, end), put(value, begin, end)}
		op := choices[random.IntN(2)]
		if op.Kind == history.Put && random.IntN(5) == 0 {
			op.End = history.Never
		}
		ops = append(ops, op)
	}
	return ops
}

func porcupineAccepts(value int, ops bars) bool {
	key := porcupine.Model{
		Init: func() any { return value },
		Step: func(held, input, _ any) (bool, any) {
			op := input.(history.Op)
			if op.Kind == history.Put {
				return true, op.Value
			}
			return held == op.Value, held
		},
	}
	var calls []porcupine.Operation
	for _, op := range ops {
		calls = append(calls, porcupine.Operation{Input: op, Call: int64(op.Begin), Return: int64(op.End)})
	}
	return porcupine.CheckOperations(key, calls)
}

func TestCheckRefusesWhatItCannotJudge(t *testing.T) {
	fine := get(40, 0, 1)
	for want, ops := range map[string]bars{
		"9 operations, the limit is 8":           slices.Repeat(bars{fine}, history.MaxOps+1),
		"operation 2 is neither a get nor a put": {fine, {}},
		"operation 1 must begin at time 0":       {get(40, -1, 1)},
		"operation 2 must begin at time 0":       {fine, put(39, history.Never, history.Never)},
		"operation 2 ends before it begins":      {fine, put(39, 3, 2)},
		"operation 1 is a get without an answer": {get(40, 0, history.Never), fine},
	} {
		verdict, err := history.Check(40, ops)
		if verdict || !errors.Is(err, kv.ErrInvalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("Check returns %v, %v. It must refuse the history, and say: %s.", verdict, err, want)
		}
	}
}
