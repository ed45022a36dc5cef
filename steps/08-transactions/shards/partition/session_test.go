package partition_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/support/shell"
)

func TestAnOwnWriteHasNoVersionYetInAnyGroup(t *testing.T) {
	s := open(t, "", "m")
	session := txn.NewShellSession(s, s)
	session.SeveralGroups = true
	script := strings.NewReader("begin\nput alice 90 if absent\nput zoe 110\nget zoe\nscan\nput zoe 0 if absent\nabort\n")
	var answers strings.Builder
	shell.Shell{Store: &session, In: script, Out: &answers, Verbs: session.Verbs()}.Run(t.Context())
	require.Contains(t, answers.String(), `
"110", no version yet
"alice" = "90", no version yet
"zoe" = "110", no version yet
2 keys
conflict: "zoe" has no version yet`)
}

func TestAConflictSaysThatGroupsCheckEveryRead(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		give(t, s, "alice", "yan", "zoe")
		for _, written := range []string{"alice", "yan", "new"} { // in the other group, in zoe's, and absent
			tx := txn.Begin(s, txn.Snapshot)
			_, err := tx.Get(t.Context(), "zoe")
			require.NoError(t, err)
			require.NoError(t, set(t.Context(), tx, written, 1))
			give(t, s, "zoe")

			_, err = tx.Commit(t.Context())
			require.Regexp(t, `^"zoe" is at version \d+ \(a sharded store checks every read, even under snapshot isolation\)$`, err)
		}
	})
}
