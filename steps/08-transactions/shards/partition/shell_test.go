package partition_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/support/shell"
)

// typed runs a shell command, such as groups, move or rejoin, and returns its output.
func (s *served) typed(line string) (string, error) { return s.typedWith(s.Verbs(), line) }

func (s *served) typedWith(verbs []shell.Verb, line string) (string, error) {
	words := strings.Fields(line)
	var args []shell.Word
	for _, word := range words[1:] {
		args = append(args, shell.Word{Text: word})
	}

	var out strings.Builder
	for _, verb := range verbs {
		if verb.Name == words[0] {
			err := verb.Run(s.t.Context(), args, &out)
			return out.String(), err
		}
	}
	return "", fmt.Errorf("no verb %q", words[0])
}

func TestAMoveThatMakesNoSenseChangesNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		for line, want := range map[string]string{
			"move g1":                      "a group, and the key",
			"move g1 p JUNK":               "JUNK",
			"move g1 p http://127.0.0.1:1": "does not change its addresses",
			"move g0 c":                    "is the first",
			"move g7 t":                    "say where it is",
		} {
			_, err := s.typed(line)
			require.ErrorContains(t, err, want, line)
		}

		out := s.enter("groups")
		require.Equal(t, "layout 0\ng0  the keys before \"m\"\ng1  the keys from \"m\" on\n", out)
	})
}

func TestTheShellShowsAndFinishesALargeMoveThatWasAbandoned(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		keys, perCommit := rebalance.MaxKeys*6/5, rebalance.MaxKeys/5
		for first := 0; first < keys; first += perCommit {
			puts := map[string]mvcc.Value{}
			for i := range perCommit {
				puts[fmt.Sprintf("n%05d", first+i)] = mvcc.Value("v")
			}
			_, err := s.ReadSnapshot().Commit(t.Context(), mvcc.Txn{Put: puts})
			require.NoError(t, err)
		}
		for _, phase := range byHand[:2] {
			s.expect(phase.group, "POST /move", phase.body, 200)
		}

		out := s.enter("groups")
		require.Contains(t, out, fmt.Sprintf(`move 1 is unfinished: the keys from "m" up to "n%05d", from g1 to g0`, rebalance.MaxKeys))

		out = s.enter("move g1 p")
		require.Contains(t, out, "first finishing move 1")
		require.Contains(t, out, fmt.Sprint(`ok, g1 begins at "p"; keys moved: `, keys))
	})
}
