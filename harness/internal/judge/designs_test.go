package judge

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/mistakes"
)

func TestTeethSpareRaftsOfOtherDesigns(t *testing.T) {
	skipUnlessFull(t, "a minute for each design")
	for _, d := range diffsIn(t, mistakes.Designs) {
		t.Run(d.Name, func(t *testing.T) {
			requireStatus(t, cmdline.ExitOK, append([]string{"-step", "8", "--"}, storeCommand(t, d.Name)...)...)
		})
	}
}

// buildShape vets a shape and returns its program.
func buildShape(t *testing.T, shape string) string {
	return buildOnce(t, "shape "+shape, func(program string) {
		dir := t.TempDir()
		require.NoError(t, mistakes.WriteShape(repository(t), dir, shape))
		runGo(t, dir, "vet", ".")
		runGo(t, dir, "build", "-buildvcs=false", "-o", program)
	})
}

func TestEveryShapeBuilds(t *testing.T) {
	t.Parallel()
	for _, shape := range mistakes.Shapes {
		assert.FileExists(t, buildShape(t, shape))
	}
}

func TestTeethSpareStoresOfOtherShapes(t *testing.T) {
	skipUnlessFull(t, "a minute for each shape")
	for _, shape := range mistakes.Shapes {
		t.Run(shape, func(t *testing.T) {
			requireStatus(t, cmdline.ExitOK, "-step", "8", "--", buildShape(t, shape))
		})
	}
}
