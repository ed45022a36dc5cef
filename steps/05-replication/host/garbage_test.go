package host_test

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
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
		labtest.Await(t, "the percentage is 400", func() bool { return gcPercent() == 400 })
		data := make([]byte, 8<<20)
		labtest.Await(t, "the percentage is 100", func() bool { return gcPercent() == 100 })
		runtime.KeepAlive(data)
	}
}
