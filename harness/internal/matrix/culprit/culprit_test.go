package culprit_test

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/matrix/culprit"
	"zeyrho/steps/05-replication/node"
)

const stack = `panic: runtime error: index out of range [3] with length 3

goroutine 7 [running]:
slices.Insert[...]({0xc000, 0x3}, 0x4)
	/go/src/slices/slices.go:136 +0x1d
zeyrho/steps/05-replication/replication.(*Replication).Tick.func1({0x1, 0x2}, {...})
	/home/my clone/steps/05-replication/replication/replication.go:231 +0x2f
zeyrho/steps/05-replication/node.(*Node).Handle(0xc000)
	/home/my clone/steps/05-replication/node/node.go:75 +0x99
`

func TestTheInnermostFunctionOfAStepIsNamed(t *testing.T) {
	const want = "replication.(*Replication).Tick, replication.go:231"
	require.Equal(t, want, culprit.Of(stack))
	require.Equal(t, want, culprit.Of("level=ERROR msg="+strconv.Quote(stack)), "as a server logs it")
	require.Empty(t, culprit.In("goroutine 1 [running]:\nmain.main()\n\t/x/main.go:3 +0x1\n"))
}

func TestARecoveredPanicStillHasItsPlace(t *testing.T) {
	defer func() {
		require.NotNil(t, recover())
		require.Regexp(t, `^ in node\.\(\*Replica\)\.Full, replica\.go:\d+$`, culprit.Here())
	}()
	(*node.Replica)(nil).Full(0)
}
