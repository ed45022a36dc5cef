package shell_test

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/support/shell"
)

// noting is a Transactional store that notes which lines fail.
type noting struct {
	kv.Store
	failed []int
}

func (n *noting) LineFailed(number int, _ string, _ error) { n.failed = append(n.failed, number) }
func (n *noting) Unfinished() error                        { return nil }

func TestAStoreHearsWhichLinesOfAScriptFail(t *testing.T) {
	store := &noting{}
	sh := shell.Shell{Store: store, In: strings.NewReader("# a comment\npot a 1\n"), Out: io.Discard}
	require.Equal(t, 1, sh.Run(t.Context()))
	require.Equal(t, []int{2}, store.failed)
}
