package guarantee

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestEveryCopiedLimitNamesACheckerAndAConstant(t *testing.T) {
	for p, limits := range copiedLimits {
		assert.NotEmpty(t, find(p.checker).Harm, "there is no checker %q", p.checker)
		for _, limit := range limits {
			pkg, name, _ := strings.Cut(limit, ".")
			declaration := regexp.MustCompile(`(?m)^(const |\t)` + name + ` += `)
			files, _ := filepath.Glob("../../../steps/*/" + pkg + "/*.go") // the pattern is valid
			nested, _ := filepath.Glob("../../../steps/*/*/" + pkg + "/*.go")
			files = append(files, nested...)
			isDeclared := slices.ContainsFunc(files, func(file string) bool {
				text, err := os.ReadFile(file)
				require.NoError(t, err)
				return declaration.Match(text)
			})
			assert.True(t, isDeclared, "no step declares %s: correct copied_limits.go", limit)
		}
	}
}
