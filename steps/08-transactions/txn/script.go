//go:build !js

package txn

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/support/shell"
)

var _ shell.Transactional = (*ShellSession)(nil)

// LineFailed implements shell.Transactional: the shell calls it when a line of a script fails. It marks the open
// transaction as failed, so that commands are rejected until commit or abort.
//
// If the failed line was "begin", or a misspelling of it, no transaction is open. LineFailed then acts as if one
// had begun and failed. Otherwise the writes after that line would be applied one by one, outside any transaction.
func (s *ShellSession) LineFailed(number int, text string, err error) {
	if s.failedLine > 0 || errors.Is(err, errCommitAgain) {
		return
	}
	if s.tx == nil && !meansBegin(text) {
		return
	}
	s.failedLine = number
	s.Store = failedTx{fmt.Errorf("line %d failed, so this transaction can only be aborted", number)}
}

// Unfinished implements shell.Transactional. It returns an error if a transaction is still open.
func (s *ShellSession) Unfinished() error {
	if !s.inTransaction() {
		return nil
	}
	return errors.New("the input ended without commit or abort, so the transaction was rolled back")
}

// meansBegin reports whether the first word of a line is "begin", in upper or lower case and with at most one typo:
// a letter that is missing, extra, wrong or swapped with the next.
func meansBegin(line string) bool {
	words := strings.Fields(strings.ToLower(line))
	if len(words) == 0 {
		return false
	}
	got := []rune(words[0])
	want := []rune("begin")
	for len(got) > 0 && len(want) > 0 && got[0] == want[0] {
		got = got[1:]
		want = want[1:]
	}
	for len(got) > 0 && len(want) > 0 && got[len(got)-1] == want[len(want)-1] {
		got = got[:len(got)-1]
		want = want[:len(want)-1]
	}
	if len(got) == 2 && len(want) == 2 {
		return got[0] == want[1] && got[1] == want[0]
	}
	return len(got) <= 1 && len(want) <= 1
}

// failedTx is a store that answers every request with the same error.
type failedTx struct{ err error }

func (s failedTx) Get(context.Context, string) (kv.Item, error)      { return kv.Item{}, s.err }
func (s failedTx) Scan(context.Context, kv.Range) (kv.Page, error)   { return kv.Page{}, s.err }
func (s failedTx) Do(context.Context, kv.Command) (kv.Result, error) { return kv.Result{}, s.err }
