package matrix_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
)

// The cells that the course promises, one character per column: + means pass, ~ safe, and . does
// not apply. A digit d means that the cell fails and step 0d fixes it.
const expected = `
baseline            +++++++++
bad-input           +++++++++
contention          2++++++++
many-processes      2++++++++
holder-killed       .+.......
client-paused       .3+++++++
slow-clients        ..+++++++
blind-retry         ..3......
lost-reply          ..+++++++
lost-reply-and-kill ..4++++++
kill-restart        4+4++++++
power-loss          444++++++
disk-gone           ...5+++++
hasty-promotion     ....++...
wrong-promotion     ....77+++
operator-promotes   ....++...
disk-errors         ...~~~+++
bit-rot             ...~~~+++
torn-log            ......+++
rolling-restart     ..+++++++
overload            ..+++++++
gray-node           ....~~+++
months-of-writes    .6.66++++
many-keys           66666++++
bad-network         ....+++++
bad-gateway         ....+++++
follower-reads      ....77+++
late-joiner         ....6++++
broken-transfer     .....++++
leader-dies         ....77+++
leader-paused       ....77+++
shared-messages     ......+++
split               ....77+++
one-way-split       ....~~+++
bad-link            ......+++
clock-jumps         ....+++++
clock-set-back      ....+++++
membership-change   ......+++
operator-replaces   ......+++
operator-restores   ....+++++
repair-after-restore ....+++++
young-cluster       ......+++
forced-by-mistake   ......+..
split-vote          .......++
plain-raft          .......+.
figure-8            .......++
reigns              ......+++
short-reigns        ....+++++
worst-moment        ....+++++
everything          ....+++++
any-successor       ......7..
fenced-leader       ......7..
plane-dies          ......7++
multi-key           .8888888+
on-call             ........+
write-skew          ........8
list-append         ........+
one-leader          ........8
two-leaders         ........+
two-banks           ........+
coordinator-dies    ........+
promise-and-kill    ........+
gateway-lists       ........+
gateway-bank        ........+
mover-dies          ........+
moving-keys         ........+
moving-lists        ........+
moving-bank         ........+
operators-day       ........+
odd-transactions    ........+
blocking-commit     ........8
long-reader         ........+
`

func TestEveryExpectedCellIsInTheMatrix(t *testing.T) {
	lines := strings.Split(strings.TrimSpace(expected), "\n")
	all := matrix.All()
	for _, s := range all {
		require.Contains(t, expected, "\n"+s.Name+" ", "%s has no line in expected, above", s.Name)
	}
	require.Equal(t, len(lines), len(all), "expected has more scenarios than there are")
	for i, line := range lines {
		name, marks, _ := strings.Cut(line, " ")
		s := all[i]
		require.Equal(t, name, s.Name)
		for c, mark := range strings.TrimSpace(marks) {
			column := feature.Columns()[c]
			found := 0
			for _, cell := range s.Cells {
				if cell.Column == column {
					found++
					assertCell(t, s.Name, cell, mark)
				}
			}
			assert.Positive(t, found, "%s has no cell for %s", name, column)
		}
	}
}

func assertCell(t *testing.T, name string, c matrix.Cell, mark rune) {
	t.Helper()
	switch mark {
	case '+':
		assert.Equal(t, matrix.Pass, c.Expect, "%s × %s", name, c.Column)
	case '~':
		assert.Equal(t, matrix.Safe, c.Expect, "%s × %s", name, c.Column)
	case '.':
		assert.Equal(t, matrix.NA, c.Expect, "%s × %s", name, c.Column)
		return
	default:
		assert.Equal(t, matrix.Fails, c.Expect, "%s × %s", name, c.Column)
		assert.Equal(t, "0"+string(mark), c.FixedBy, "%s × %s", name, c.Column)
		assert.NotEmpty(t, c.Checker, "%s × %s names no checker", name, c.Column)
		assert.NotEmpty(t, c.Why, "%s × %s does not say what it means", name, c.Column)
	}
	assert.NotNil(t, c.Run)
	assert.NotEmpty(t, c.Checkers)
}

func TestACellWithoutEvidenceIsNeverAsExpected(t *testing.T) {
	nothing := &history.History{Header: history.Header{Scenario: "none", Column: "01", World: matrix.Real, Seed: 1}}
	for _, s := range matrix.All() {
		for _, c := range s.Cells {
			if c.Expect != matrix.NA {
				assert.False(t, c.AsExpected(c.Judge(nothing)), "%s × %s is content with an empty history", s.Name, c.Column)
			}
		}
	}
}

func finding(checker string, v check.Verdict) check.Finding {
	return check.Finding{Checker: checker, Verdict: v}
}

func TestWhatIsAsExpected(t *testing.T) {
	pass := matrix.Cell{Expect: matrix.Pass}
	fails := matrix.Cell{Expect: matrix.Fails, Checker: "durability"}
	for _, x := range []struct {
		what     string
		cell     matrix.Cell
		findings []check.Finding
		want     bool
	}{
		{"all pass", pass, []check.Finding{finding("model", check.Pass)}, true},
		{"one violation", pass, []check.Finding{finding("model", check.Pass), finding("versions", check.Violation)}, false},
		{"inconclusive is not a pass", pass, []check.Finding{finding("model", check.Inconclusive)}, false},
		{"nothing was checked", pass, nil, false},
		{"the planned failure", fails, []check.Finding{finding("durability", check.Violation), finding("model", check.Pass)}, true},
		{"the planned failure did not show", fails, []check.Finding{finding("durability", check.Pass)}, false},
		{"another failure in its place", fails, []check.Finding{finding("model", check.Violation)}, false},
		{"another failure as well", fails, []check.Finding{finding("durability", check.Violation), finding("model", check.Violation)}, false},
		{"inconclusive as well", fails, []check.Finding{finding("durability", check.Violation), finding("model", check.Inconclusive)}, false},
	} {
		assert.Equal(t, x.want, x.cell.AsExpected(x.findings), x.what)
	}
}
