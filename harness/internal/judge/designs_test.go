package judge

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/mistakes"
)

func TestTeethSpareRaftsOfOtherDesigns(t *testing.T) {
	skipIfShort(t, "a minute for each design")
	for _, d := range diffsIn(t, mistakes.Designs) {
		t.Run(d.Name, func(t *testing.T) {
			status, said := try(t, append([]string{"-step", "8", "--"}, storeCommand(t, d.Name)...)...)
			require.Equal(t, cmdline.ExitOK, status, "%s", said)
		})
	}
}
