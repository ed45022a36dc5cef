package components_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/engines/components"
)

func TestEveryPartAgreesWithItsModel(t *testing.T) {
	for _, trial := range components.All() {
		t.Run(trial.Name, func(t *testing.T) {
			require.NoError(t, trial.Run(t, 7, 1, t.TempDir()))
		})
	}
}
