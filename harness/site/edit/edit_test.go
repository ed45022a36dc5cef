package edit_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/site/edit"
)

const source = "func a(n int) {\n\tsync()\n}\n\nfunc b(n int) {\n\twrite()\n\tsync()\n\n\tapply()\n}\n"

func TestADiffChangesOnlyTheFunctionThatItNames(t *testing.T) {
	got, err := edit.Apply(source, " func b(…) {\n \t// …\n-sync()\n+\tdefer sync()\n\n \tapply()\n")
	require.NoError(t, err)
	assert.Equal(t, "func a(n int) {\n\tsync()\n}\n\nfunc b(n int) {\n\twrite()\n\tdefer sync()\n\n\tapply()\n}\n", got)
}

func TestADiffMustFitInOnePlace(t *testing.T) {
	for name, diff := range map[string]string{
		"twice":            "-\tsync()\n",
		"nowhere":          "-\tflush()\n",
		"only additions":   "+\tsync()\n",
		"part of a line":   "-\twrite\n",
		"an unmarked gap":  " func b(n int) {\n-\tsync()\n",
		"in another order": " \tapply()\n \t// …\n-\twrite()\n",
	} {
		_, err := edit.Apply(source, diff)
		assert.ErrorContains(t, err, "not in one", name)
	}
}
