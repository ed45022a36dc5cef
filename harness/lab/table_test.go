package lab

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheStatusFitsANarrowTerminal(t *testing.T) {
	old := report{Role: "leader", Term: "1.n1", Last: "90", LastTerm: "1.n1", Committed: "90", Applied: "90", Keys: "17"}
	old.Alarm = "committed entries 80 to 90 are lost: the leader, n2, does not have them"
	all := []view{
		{name: "n1", url: "http://127.0.0.1:7001", report: old},
		{name: "n2", url: "http://127.0.0.1:7002", report: report{
			Role: "leader", Term: "12.n2", Acks: "2", Last: "12345678", LastTerm: "12.n2", Committed: "12345678", Applied: "12345678", Keys: "1000000",
		}},
		{url: "http://127.0.0.1:7003", trouble: "unreachable"},
	}
	render := func(all []view, width int) string { return table{nodes: all, isFull: true, width: width}.String() }
	require.Equal(t, `
node  role    term  last         committed  applied   lag       keys
n1    leader  1     90@1         90         90        12345588  17
n2    leader  12    12345678@12  12345678   12345678  0         1000000
-     -       -     -            -          -         -         -
n1: deposed, but does not know it yet
http://127.0.0.1:7003: unreachable
a write is acknowledged when 2 disks have it
alarm: n1: committed entries 80 to 90 are lost: the leader, n2, does not have
them
`, "\n"+render(all, 80))
	require.Contains(t, render(all, 120), "synced", "a long note alone costs no column")
	require.Equal(t, render(all, 0), render(all, 200), "a wide terminal gets what a pipe gets")
}
