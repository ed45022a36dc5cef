package problems

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// forms holds answers to the problems of the seed "sample", by chapter and problem. A | stands between two answers.
// The first right one has the form that the sheet asks for.
var forms = map[string]struct{ right, wrong, unreadable string }{
	"1/1": {
		"B C D|d, c, b|BCD|bcd|B-D|B to D|{B, C, D}|conflicts: B, C and D|commands B C D.|B C D, not E|A no, B yes, C yes, D yes|conflict: B C D, no conflict: A E|B C D are conflicts",
		"B C|B-E|none|all|B D|all except B C D|B C, not D",
		"bad|A ✓ B ✗ C ✗ D ✗|B ✓ C ✓ D ✓|B C D?|B C D (E)|B C K|not A|B C D none|D-B|B-C-D|2 3 4|B C ~~E~~ D|ok: B C D|B C D, maybe E|B C D, not B",
	},
	"1/2": {
		"A1 C1 C2 D1 D2 E1 E2 A2 B1 B2|a1c1c2d1d2e1e2a2b1b2|A1→C1→C2→D1→D2→E1→E2→A2→B1→B2|A1, C1, C2, D1, D2, E1, E2, A2, then B1 and B2",
		"A2 C1 C2 D1 D2 E1 E2 A1 B1 B2",
		"A1 C1 C2|A C C D D E E A B B|A1 C1 C2 D1 D2 E1 E2 A2 B1 or B2",
	},
	"1/3": {
		"b d e g j k l m n b d e g j k n o p|Alice: b d e g j k l m n, Bob: b d e g j k n o p|Bob: bdegjknop Alice: bdegjklmn|bde gjk lmn / bde gjk nop|Alice gets bdegjklmn and Bob gets bdegjknop",
		"Bob: bdegjklmn Alice: bdegjknop",
		"Alice: bdegjklmnb Bob: degjknop|bdegjklmn (Bob) bdegjknop (Alice)|Alice: bdegjklmn|b d e g j-n b d e g j k n-p",
	},
	"2/1": {
		"C B A E D F G|C/B/A/E/D/F/G|CBAEDFG|C-B-A-E-D-F-G|C < B < A < E < D < F < G|C --> B --> A --> E --> D --> F --> G|1. C 2. B 3. A 4. E 5. D 6. F 7. G|A=3 B=2 C=1 D=5 E=4 F=6 G=7|order: C B A E D F G",
		"A B C D E F G|C=3 B=2 A=1 E=4 D=5 F=6 G=7",
		"C B A E/D F G|C B A D/E F G|G > F > D > E > A > B > C|C > B > A > E > D > F > G|C <- B <- A <- E <- D <- F <- G|C < B > A < E < D < F < G|C B A E D F|C after B A E D F G|C = B = A = E = D = F = G",
	},
	"2/2": {
		"A D|AD|DA|A & D|A or D|only A and D|A ✓ B ✗ C ✗ D ✓|A✔️ B❌ C❌ D✔️|✓ A ✗ B ✗ C ✓ D|A ✓ D ✓|A: yes, B: no, C: no, D: yes|yes: A D; no: B C|A D, not B|A, D (not B or C)|not B, not C, but A and D|all but B and C|A and D are linearizable|linearizable: A D, not linearizable: B C|**A D**|Ａ Ｄ|A\u00a0D\u200b|\n- A\n- D",
		"A ✗ B ✓ C ✓ D ✗|A-D|A, not D|∅|all|A no B no C no D no|not linearizable: A D, linearizable: B C",
		"A ✗ D ✗|not B|not B, C|A, not B, D|A B C D ✓|A D ✓ B|✓ ✗ ✗ ✓|not only A but D|A and D are not linearizable|A: D|A D not|A D, not not B|dad",
	},
	"2/3": {"1 2|2, 1|12|1 or 2|1-2|{1,2}|1 ✓ 2 ✓ 3 ✗", "1-3|1|0 1 2|1 2 9", "1.2|all|-1 2|1 22|> 0"},
	"3/1": {
		"fail ok fail fail fail unknown fail|B: ok, F: unknown, A, C, D, E, G: fail|fail: A C-E G; ok: B; unknown: F|A) failed B) OK C) fail D) fail E) fail F) unknown G) fail|1 fail 2 ok 3 fail 4 fail 5 fail 6 unknown 7 fail",
		"B: fail, A: ok, C: fail, D: fail, E: fail, F: unknown, G: fail",
		"fail ok|fail not ok fail fail fail unknown fail|B: ok, F: unknown|f o f f f u f|fail ok fail fail fail unknown or fail",
	},
	"3/2": {"A B C D H I J|A-D, H-J|ABCD HIJ|A..D and H through J|A-J except E-G", "A-J", "A-D-H|A B C D H I J but E"},
	"3/3": {"43 absent|absent or 43|x = 43 or absent|x can be 43, absent", "43|43, not absent|34 absent", "40-43|43 absent?"},
	"4/1": {"C D E F|C-F|C - F|C – F|C...F|C…F|after steps C to F|C-D, E-F", "C F|C-G|C-F except D", "C-|from C on|C -> F|before C"},
	"4/2": {
		"refuse refuse 2 3 5|A, B: refuse, C: 2, D: 3, E: 5|log E: 5, log D: 3, log C: keeps 2, log B: refuses, log A: refuses|1) refuse 2) refuse 3) 2 4) 3 5) 5",
		"A: refuse, B: refuse, D: 2, C: 3, E: 5", "refuse refuse C: 2 3 5|refuse refuse 2 3|A-B: refuse, C: 1-2, D: 3, E: 5",
	},
	"4/3": {
		"12 21 21 refuse 31 40 40 refuse refuse|12ms, 21 ms, 21ms, refused, 31, 40, 40, refuse, refuse|1: 12, 2: 21, 3: 21, 4: refuse, 5: 31, 6: 40, 7: 40, 8: refuse, 9: refuse",
		"2: 12, 1: 21, 3: 21, 4: refuse, 5: 31, 6: 40, 7: 40, 8: refuse, 9: refuse", "12s 21 21 refuse 31 40 40 refuse refuse|12 21 21 - 31 40 40 - -",
	},
	"5/1": {"53 35 24 48 unknown|E: no limit, A: 53, B: 35, C: 24, D: 48|A53 B35 C24 D48 E unknown", "B: 53, A: 35, C: 24, D: 48, E: unknown", "53 35 24 48 ?|A < 53, B < 35, C < 24, D < 48, E unknown|A > 53, B 35, C 24, D 48, E unknown"},
	"5/2": {"F L|writes F and L", "F-L", "F ✓ L ✓"},
	"5/3": {
		"fine ryw fine both fine fine fine|fine, ryw (only read-your-writes), fine, both, fine, fine, fine|fine, only read-your-writes, fine, both, fine, fine, fine",
		"fine monotonic fine both fine fine fine|fine, monotonic (only monotonic reads), fine, both, fine, fine, fine", "fine ryw fine ryw+monotonic fine fine fine",
	},
	"6/1": {"E F G H I|E-I|EFGHI", "E I", "E onwards"},
	"6/2": {"5 4 1 3 3 1 2|5413312|5,4,1,3,3,1,2", "5 4 1 3 3 1 12", "19|541 3312"},
	"6/3": {
		"379 n3 n4 n7|379: n3 n4 n7|n7 n4 n3 379|first entry: 379; snapshot: n3, n4, n7|379, node 3, node 4, node 7|n3n4n7, entry 379|379; n3-n4, n7|entry 379, n3 n4 n7 need a snapshot",
		"378 n3 n4 n7|379 none", "379|379+ n3 n4 n7|n3 n4 n7 379+|entry > 379, n3 n4 n7|first entry before 379, n3 n4 n7|n3 n4 n7|379 3 4 7|first: n3 n4 n7, snapshot: 379",
	},
	"7/1": {"n1 n6 n7|N1, N6, N7|n1n6n7|1 6 7|nodes 1, 6 and 7|n1, n6-n7|n1 or n6 or n7|n1 n6 n7 can win|all except n2-n5", "n1-n7|n1 n6", "n1 n6 n8|n167|n1 n6 n7 (n2 is down)"},
	"7/2": {
		"7 8 1 7|7817|7-8-1-7|(7, 8, 1, 7)|A: 7, D: 7, B: 8, C: 1|a=7 b=8 c=1 d=7|A7 B8 C1 D7|A - 7, B - 8, C - 1, D - 7|(A) 7 (B) 8 (C) 1 (D) 7|A -> 7; B -> 8; C -> 1; D -> 7|7 (A), 7 (D), 8 (B), 1 (C)|A and D: 7, B: 8, C: 1|A B C D\n7 8 1 7|1. 7 2. 8 3. 1 4. 7|commitIndex: 7 8 1 7",
		"A: 7, C: 8, B: 1, D: 7|7 1 8 7|1: 7, 3: 8, 2: 1, 4: 7",
		"A: 7, A: 8, C: 1, D: 7|A: 7, B: 8, C: 1|W: 7, X: 8, Y: 1, Z: 7|7 8 1 7 7|7 8 1 or 7|A: 7 8, C: 1, D: 7|A: 7, B: 8, C: 1, D:|7.8 1 7|-7 8 1 7|A: 2->7, B: 8, C: 1, D: 7|7 B: 8 C: 1 D: 7|A: , B: 8, C: 1, D: 7|A: B: 8, C: 1, D: 7",
	},
	"7/3": {
		"B C 1 2 4 5|C B 1 2 4 5|BC 1245|BC1245|log: 1 2 4 5, refused: B C|1 2 4 5 B C|refuses B and C; log = [1, 2, 4, 5]|B C refused, log 1-2-4-5|refused: C B: 1 2 4 5|B refused, C refused, log: 1245",
		"B C 1 2 5 4|B 1 2 4 5|none 1 2 4 5|B C 1 2 4", "B C|1 2 4 5|B C 1-5|B C 12 45|refused: 1 2 4 5, log: B C|accepted: B C, log: 1 2 4 5|not refused: B C, log: 1 2 4 5",
	},
	"8/1": {
		"neither both snapshot neither both|neither, both, snapshot (only), neither, both|neither, both, only snapshot isolation, neither, both|A D: neither, B E: both, C: SI",
		"neither both serializable (only) neither both", "neither both not serializable neither both",
	},
	"8/2":        {"E B C A D F|ebcadf|E, then B, C, A, D, F", "A B C D E F", "A-F"},
	"8/3":        {"AE|EA|A E|A, E|A-E|(A, E)|A and E|ae.", "AB|AE BC|(A, E), (B, C)|none", "A|A B C|ABE|AB-AE|AA"},
	"members/1":  {"A B C D|A-D|unsafe: A, B, C and D|all except E F|changes D C B A", "A B C D F|E F|none", "A ✓ B ✓ C ✓ D ✓|safe: E F|A B C G"},
	"members/2":  {"n3|3|node 3|can win: n3", "n1|n3 n4|none", "n7|n3?"},
	"members/3":  {"A B C E|A-C, E|wins: A B C E|A ✓ B ✓ C ✓ D ✗ E ✓ F ✗", "A-E|A B C E F", "n1 n2|A B C E (D)"},
	"sharding/1": {"d g|g d|dg|second: d, third: g|3rd range: g, 2nd range: d|2: d, 3: g", "second: g, third: d|d h", "d-g|a-c, d-f, g-l|a d g"},
	"sharding/2": {
		"stays stays stays a stays stays b a|stay, stay, stay, leaves a, stay, stay, leaves b, leaves group a",
		"stays stays stays b stays stays a a", "stays stays stays a->c stays stays b->c a->c",
	},
	"sharding/3": {
		"33 w1 w2 w6 w8 w9|z = 33; w1, w2, w6, w8, w9|w1-w2, w6, w8-w9; version 33|version of z: 33, before z: w1 w2 w6 w8 w9",
		"33 w1-w9|32 w1 w2 w6 w8 w9", "33 1 2 6 8 9|33 34 w1 w2 w6 w8 w9",
	},
	"two-phase-commit/1": {"commit abort wait commit wait abort|commit: A D, abort: B F, wait: C E", "commit: B F, abort: A D, wait: C E", "c a w c w a"},
	"two-phase-commit/2": {"A B C D G H|A–D, G–H", "A-H", "A-D, G-"},
	"two-phase-commit/3": {"neither both half both both|A: neither, C: only one, B, D, E: both", "A: half, C: neither, B, D, E: both", "neither both half"},
}

func verdictOn(k key, answer string) (verdict string, why error) {
	misses, err := k.mark(answer)
	switch {
	case err != nil:
		return unreadable, err
	case misses == nil:
		return right, nil
	}
	return wrong, nil
}

// eachKey calls f with the key of every problem of every chapter.
func eachKey(seed string, f func(name string, k key)) {
	for _, c := range chapters() {
		tasks, _ := c.draw(seed)
		for i, t := range tasks {
			f(fmt.Sprintf("%s/%d", c.name, i+1), t.key)
		}
	}
}

func TestAnAnswerIsReadAsItWasMeantOrNotAtAll(t *testing.T) {
	eachKey("sample", func(name string, k key) {
		f, found := forms[name]
		require.True(t, found, name)
		for want, answers := range map[string]string{right: f.right, wrong: f.wrong, unreadable: f.unreadable} {
			for answer := range strings.SplitSeq(answers, "|") {
				if got, why := verdictOn(k, answer); got != want {
					t.Errorf("%s: %q is %s, not %s (%v)", name, answer, got, want, why)
				}
			}
		}
	})
}

// withLabels writes each value with its label, in a random order and style. Repeated labels keep their order.
func withLabels(rng *rand.Rand, labels, values []string) string {
	style, separator := oneOf(rng, "%s: %s", "%s=%s", "%s) %s", "%s - %s", "%s -> %s"), oneOf(rng, " ", ", ", "; ", "\n")
	byLabel := make([][]string, len(labels))
	for i, name := range labels {
		first := slices.Index(labels, name)
		byLabel[first] = append(byLabel[first], fmt.Sprintf(style, name, values[i]))
	}
	return strings.Join(interleave(rng, byLabel), separator)
}

func TestLabelsDecideWhereAValueBelongs(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for seed := range 10 {
		eachKey(strconv.Itoa(seed), func(name string, k key) {
			for _, labels := range k[0].labels {
				for range 5 {
					answer := withLabels(rng, labels, k[0].solution)
					got, why := verdictOn(k, answer)
					require.Equal(t, right, got, "%s, seed %d: %s: %v", name, seed, answer, why)

					mixedUp := shuffled(rng, k[0].solution...)
					answer = withLabels(rng, labels, mixedUp)
					got, _ = verdictOn(k, answer)
					require.Equal(t, slices.Equal(mixedUp, k[0].solution), got == right, "%s, seed %d: %s", name, seed, answer)
				}
			}
		})
	}
}

func TestAnyJumbleGetsAVerdictAndAStrangeWordIsNeverPassedOver(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	eachKey("sample", func(name string, k key) {
		solution := strings.Fields(solutionOf(k))
		phrases := slices.Sorted(maps.Keys(k.lexicon()))
		for range 200 {
			words := slices.Clone(solution[:rng.IntN(len(solution)+1)])
			for range between(rng, 1, 4) {
				words = slices.Insert(words, rng.IntN(len(words)+1), oneOf(rng, phrases...))
			}
			require.NotPanics(t, func() { verdictOn(k, strings.Join(words, " ")) }, "%s: %q", name, words)
		}
		for at := range len(solution) + 1 {
			answer := strings.Join(slices.Insert(slices.Clone(solution), at, oneOf(rng, "perhaps", "never:", "?", "≠")), " ")
			got, _ := verdictOn(k, answer)
			assert.Equal(t, unreadable, got, "%s: %s", name, answer)
		}
	})
}

func TestAMissNamesItsPartAndPlaceButNotTheAnswer(t *testing.T) {
	k := key{
		subset([]string{"A", "C"}, letters(4)).named("refused"),
		sequence([]string{"4", "5", "6"}).with(anyNumbers).named("terms"),
	}
	for answer, want := range map[string][]string{
		"refused: A C, terms: 4 5 6": nil,
		"refused: A, terms: 4 5 6":   {`for "refused", something is missing`},
		"refused: A C, terms: 4 7 9": {`for "terms", the first mistake is at position 2 of 3`},
		"refused: A B, terms: 4 5 7": {`for "refused", your answer includes something that it shouldn't`, `for "terms", the first mistake is at position 3 of 3`},
	} {
		misses, err := k.mark(answer)
		require.NoError(t, err, answer)
		assert.Equal(t, want, misses, answer)
	}
}
