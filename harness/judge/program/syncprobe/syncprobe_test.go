package syncprobe

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/power"
	"zeyrho/harness/rig/real"
)

func TestTheBestWayIsChosenAndTheReasonGiven(t *testing.T) {
	dir := t.TempDir()
	nowhere := filepath.Join(dir, "nowhere") // no page cache can be seen there
	fallback := Blind
	if real.TellsDirty(dir) {
		fallback = Cache
	}
	busy := errors.New("somebody else is listening")
	probe := probePower
	t.Cleanup(func() { probePower = probe })

	for _, c := range []struct {
		name, limit, dir string
		powerErr         error
		want             Method
		why              string
	}{
		{"power needs no page cache", "", nowhere, nil, Power, ""},
		{"no power", "", dir, busy, fallback, busy.Error()},
		{"neither", "", nowhere, busy, Blind, "listening; and it does not say what is still in memory"},
		{"another system", "", nowhere, errors.ErrUnsupported, Blind, "unsupported"},
		{"another system that shows its cache", "", dir, errors.ErrUnsupported, fallback, "unsupported"},
		{"limited to the cache", "cache", dir, nil, fallback, "ZEYRHO_SIGHT is cache"},
		{"limited to nothing", "blind", dir, nil, Blind, "ZEYRHO_SIGHT is blind"},
		{"the variable adds no sight", "power", nowhere, busy, Blind, busy.Error()},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(Variable, c.limit)
			probePower = func() error { return c.powerErr }
			got, why := In(c.dir)
			assert.Equal(t, c.want, got)
			if c.want == Power {
				assert.NoError(t, why)
			} else {
				assert.ErrorContains(t, why, c.why)
			}
		})
	}
}

func TestThePowerIsCutExactlyIfThisMachineAllowsIt(t *testing.T) {
	t.Setenv(Variable, "")
	got, _ := In(t.TempDir())
	assert.Equal(t, power.Probe() == nil, got == Power)
}
