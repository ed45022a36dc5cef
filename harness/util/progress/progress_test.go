package progress

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestTheProgressLineFitsTheTerminal(t *testing.T) {
	assert.Equal(t, "██░░ 1/…", fit("██░░ 1/2  hello", 9))
	assert.Equal(t, "██░░ 1/2", fit("██░░ 1/2", 9))
	assert.Equal(t, "██░░ 1/2", fit("██░░ 1/2", 0))
}

func TestAPipeIsNeverSilentForLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		p := &Bar{start: time.Now(), printed: time.Now(), total: 88}
		p.Show(21, "split × 06")
		stop := p.Narrate(&out)
		<-time.After(7500 * time.Millisecond)
		p.Above(&out, "a verdict")
		<-time.After(25 * time.Second)
		stop()
		assert.Equal(t, "a verdict\n… 21 of 88 after 18 s: split × 06\n… 21 of 88 after 28 s: split × 06\n", out.String())
		assert.Equal(t, "a verdict\n", WithoutNarration(out.String()))
	})
}
