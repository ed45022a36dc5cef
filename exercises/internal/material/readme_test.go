package material

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/exercise"
)

func TestTheReadmeListsEveryExercise(t *testing.T) {
	all, err := exercise.All(repository)
	require.NoError(t, err)
	var want strings.Builder
	for _, e := range all {
		if e.Dir != "" {
			fmt.Fprintf(&want, "| %s | [%s](%s/README.md) | %d |\n", e.ID, e.Title, e.Dir, e.Minutes)
		}
	}
	got := matches(t, `\| exercise \| minutes \|\n.*\n((?:\|.*\n)+)`, contents(t, repository+"/exercises/README.md"))[0]
	require.Equal(t, want.String(), got, "the table in exercises/README.md must have these rows:\n%s", want.String())
}
