package material

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// repository is the path from this package to the top of the repository.
const repository = "../../.."

func contents(t *testing.T, file string) string {
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	return string(text)
}

// matches returns the first group of every match of pattern, and requires at least one.
func matches(t *testing.T, pattern, text string) (found []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, m[1])
	}
	require.NotEmpty(t, found, pattern)
	return found
}

// section returns the text between a heading of a page and the next heading.
func section(t *testing.T, file, heading string) string {
	return matches(t, `(?s)\n##+ `+regexp.QuoteMeta(heading)+`\n(.*?)\n##`, contents(t, file))[0]
}
