package shell

import (
	"bufio"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
)

// witness is a Transactional store that notes which lines fail.
type witness struct {
	kv.Store
	failed []int
}

func (w *witness) LineFailed(number int, _ string, _ error) { w.failed = append(w.failed, number) }
func (w *witness) Unfinished() error                        { return nil }

func TestAPersonMayCorrectATypoAndAScriptMayNot(t *testing.T) {
	for person, want := range map[bool][]int{true: nil, false: {2}} {
		w := &witness{}
		s := &session{store: w, out: bufio.NewWriter(io.Discard), paint: plain, person: person}
		in := bufio.NewReader(strings.NewReader("# a comment\npot a 1\n"))
		require.NoError(t, s.loop(t.Context(), &pipe{r: in}))
		require.Equal(t, want, w.failed)
	}
}
