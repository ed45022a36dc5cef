package layout_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAPackageOfTheHarnessHasANameOfItsOwn(t *testing.T) {
	folders := map[string][]string{}
	for _, f := range repository(t).Go {
		name := f.AST.Name.Name
		if strings.HasPrefix(f.Path, "harness/") && !f.Test() && !f.Main() && !slices.Contains(folders[name], f.Dir()) {
			folders[name] = append(folders[name], f.Dir())
		}
	}
	for name, dirs := range folders {
		assert.Len(t, dirs, 1, "more than one package is called %s", name)
	}
}
