package host_test

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// gcPercent collects garbage and returns how much may pile up before the next collection.
func gcPercent() uint64 {
	runtime.GC()
	s := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}

func TestTheUsersGOGCIsRespected(t *testing.T) {
	t.Setenv("GOGC", "50")
	defer debug.SetGCPercent(debug.SetGCPercent(50)) // as the runtime does at the start
	serve(t, "-new")
	require.EqualValues(t, 50, gcPercent())
}

func TestGarbageIsCollectedSeldomWhileThereIsLittleData(t *testing.T) {
	t.Setenv("GOGC", "")
	serve(t, "-new")
	for range 2 {
		require.Eventually(t, func() bool { return gcPercent() == 400 }, 10*time.Second, time.Millisecond)
		data := make([]byte, 8<<20)
		require.Eventually(t, func() bool { return gcPercent() == 100 }, 10*time.Second, time.Millisecond)
		runtime.KeepAlive(data)
	}
}
