package wasmsim

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOnlyAHangThatRepeatsIsBlamedOnTheProgram(t *testing.T) {
	for want, hangs := range map[int][]int{0: {7, 30, 0}, 30: {7, 30, 30, 0}} {
		blamed := -1
		_, err := runPastHangs(t.Context(), Job{}, func(_ context.Context, job Job) (Result, int, error) {
			hangsAt := hangs[0]
			blamed, hangs = job.HangsAtResume, hangs[1:]
			return Result{}, hangsAt, nil
		})
		require.NoError(t, err)
		assert.Equal(t, want, blamed)
	}
}
