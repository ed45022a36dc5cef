package layout_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Two released packages may share a name, because neither can be renamed.
func TestAnInternalPackageHasANameOfItsOwn(t *testing.T) {
	folders := map[string][]string{}
	for _, f := range repository(t).Go {
		name := f.AST.Name.Name
		if strings.HasPrefix(f.Path, "harness/") && !f.Test() && !f.Main() && !slices.Contains(folders[name], f.Dir()) {
			folders[name] = append(folders[name], f.Dir())
		}
	}
	isInternal := func(dir string) bool { return strings.HasPrefix(dir, "harness/") }
	for name, dirs := range folders {
		if slices.ContainsFunc(dirs, isInternal) {
			assert.Len(t, dirs, 1, "more than one package is called %s", name)
		}
	}
}
