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

func TestInstructionsNameTheLineAndCanBePasted(t *testing.T) {
	for diff, want := range map[string]string{
		"-write()\n-sync()\n":               "delete **lines 6 to 7**:\n\n```go\n\twrite()\n\tsync()\n```\n",
		" func b(…) {\n // …\n-sync()\n":    "delete **line 7**:\n\n```go\n\tsync()\n```\n",
		"+\tlock()\n apply()\n":             "find **line 9**:\n\n```go\n\tapply()\n```\n\nPaste this above it:\n\n```go\n\tlock()\n```\n",
		"-apply()\n+\tx()\n+\tgo apply()\n": "find **line 9**:\n\n```go\n\tapply()\n```\n\nReplace that with:\n\n```go\n\tx()\n\tgo apply()\n```\n",
	} {
		got, err := edit.Instructions("b/b.go", source, diff)
		require.NoError(t, err)
		assert.Equal(t, "In [b/b.go](b/b.go), "+want, got)
	}
}

func TestInstructionsAreForOnePlaceThatHasALine(t *testing.T) {
	for diff, want := range map[string]string{
		" write()\n":                   "changes 0 places",
		"-write()\n // …\n-apply()\n":  "changes 2 places",
		" apply()\n }\n+func c() {}\n": "no line to name",
	} {
		_, err := edit.Instructions("b.go", source, diff)
		assert.ErrorContains(t, err, want)
	}
}
