package stall

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestOnlyAProgramsOwnTimeCounts(t *testing.T) {
	for name, c := range map[string]struct {
		awake   bool
		perLook time.Duration
		want    Kind
	}{
		"it sleeps":                    {false, 0, Blocked},
		"only its tickers run":         {false, time.Millisecond, Blocked},
		"it works between the looks":   {false, 50 * time.Millisecond, None},
		"it gets no processor":         {true, 0, None},
		"it gets little of one":        {true, time.Millisecond, None},
		"it uses up its share of time": {true, 100 * time.Millisecond, Spinning},
	} {
		m, got := meter{Sleep: time.Second, CPU: time.Minute}, None
		for i := 0; i < 1000 && got == None; i++ {
			got = m.look([]process{{pid: 1}, {pid: 2, awake: c.awake, cpu: time.Duration(i) * c.perLook}})
		}
		assert.Equal(t, c.want, got, name)
	}
}
