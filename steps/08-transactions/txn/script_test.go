package txn_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/support/shell"
)

// outcome is what a script leaves behind.
type outcome struct {
	status  int
	answers string
	stderr  string
	keys    string // the keys in the store, separated by spaces
}

// runScript pipes a script, whose lines are separated by "; ", into a shell on an empty store. The
// first refusals commits fail without any effect.
func runScript(t *testing.T, script string, refusals int) outcome {
	stderr, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	require.NoError(t, err)
	defer stderr.Close()
	original := os.Stderr
	os.Stderr = stderr
	defer func() { os.Stderr = original }()

	store := newMemory()
	session := txn.NewShellSession(plain{store}, busy{store, &refusals})
	var answers strings.Builder
	in := strings.NewReader(strings.ReplaceAll(script, "; ", "\n"))
	status := shell.Shell{Store: &session, In: in, Out: &answers, Verbs: session.Verbs()}.Run(t.Context())

	said, err := os.ReadFile(stderr.Name())
	require.NoError(t, err)
	page, err := plain{store}.Scan(t.Context(), kv.Range{})
	require.NoError(t, err)
	var keys []string
	for _, it := range page.Items {
		keys = append(keys, it.Key)
	}
	return outcome{status, answers.String(), string(said), strings.Join(keys, " ")}
}

// busy is a store that refuses a number of commits.
type busy struct {
	txn.Store
	refusals *int
}

func (b busy) ReadSnapshot() txn.ReadSnapshot {
	return busyReadSnapshot{b.Store.ReadSnapshot(), b.refusals}
}

type busyReadSnapshot struct {
	txn.ReadSnapshot
	refusals *int
}

func (m busyReadSnapshot) Commit(ctx context.Context, t mvcc.Txn) (kv.Version, error) {
	if *m.refusals > 0 {
		*m.refusals--
		return 0, errors.New("busy")
	}
	return m.ReadSnapshot.Commit(ctx, t)
}

func TestAScriptWithAMistakeWritesNothingOfThatTransaction(t *testing.T) {
	for name, script := range map[string]string{
		"a surplus word":           "begin; put a 1; put b 1 10; put c 1; commit",
		"an unknown verb":          "begin; put a 1; pot b 1; commit",
		"an open quote":            `begin; put a 1; put b "1; commit`,
		"another encoding":         "begin; put a 1; put b \xe4; commit",
		"a long line":              "begin; put a 1; put b " + strings.Repeat("x", shell.MaxLine) + "; commit",
		"an empty key":             `begin; put a 1; put "" 1; commit`,
		"an if that is false":      "begin; put a 1; put b 1 if 7; put c 1; commit",
		"the same for a delete":    "begin snapshot; put a 1; delete b if 7; commit",
		"a key that is not absent": "begin; put a 1; put a 2 if absent; commit",
		"a second begin":           "begin; put a 1; begin; put b 1; commit",
		"a misspelt abort":         "begin; put a 1; abrot; begin; put b 1; commit",
		"a misspelt level":         "begin snapshop; put a 1; commit",
		"the same, and abort":      "begin snapshop; put a 1; abort",
		"an open quote at once":    `begin "snapshot; put a 1; commit`,
		"a missing letter":         "begn; put a 1; commit",
		"swapped letters":          "beign; put a 1; commit",
		"capitals":                 "BEGIN;; put a 1; commit",
	} {
		t.Run(name, func(t *testing.T) {
			got := runScript(t, script+"; put plain 1; begin; put whole 1; commit", 0)
			assert.Equal(t, "plain whole", got.keys)
			assert.Equal(t, 1, got.status)
			assert.Empty(t, got.stderr)
		})
	}
}

func TestARefusedCommitNamesTheFirstMistake(t *testing.T) {
	got := runScript(t, "begin; put a; put b 1; commit", 0)
	assert.Contains(t, got.answers, "error: line 2 failed, so this transaction was rolled back\n")
}

func TestAScriptThatEndsInATransactionSaysSo(t *testing.T) {
	for _, script := range []string{"begin; put a 1", "begin; put a 1; exit", "begin; put a 1; comit", "begin snapshop; put a 1"} {
		got := runScript(t, script, 0)
		assert.Empty(t, got.keys, script)
		assert.Equal(t, 1, got.status, script)
		assert.Contains(t, got.stderr, "without commit", script)
	}
	assert.Zero(t, runScript(t, "begin; put a 1; abort", 0).status)
	assert.Zero(t, runScript(t, "begin; put a 1; rollback", 0).status)
	assert.Zero(t, runScript(t, "begin; put a 1; commit", 0).status)
}

func TestAnAnswerThatLeavesNothingOutSpoilsNothing(t *testing.T) {
	for _, script := range []string{
		"put b 1 if 7; begin; put a 1; commit",
		"begin; delete b; get b; put a 1 if absent; commit",
		"begin; put b 1 if 7; abort; put a 1",
	} {
		got := runScript(t, script, 0)
		assert.Equal(t, "a", got.keys, script)
		assert.Zero(t, got.status, script)
	}
}

func TestAProgramMayTryAgain(t *testing.T) {
	assert.Equal(t, "a", runScript(t, "begin; put a 1; commit; commit", 1).keys)
	assert.Equal(t, "a", runScript(t, "begin snapshop; begin; put a 1; commit", 0).keys)
	assert.Equal(t, "a b", runScript(t, "pot a 1; put a 1; begin; put b 1; commit", 0).keys)
}
