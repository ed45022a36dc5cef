package progress

import (
	"bufio"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheProgressLineFitsTheTerminal(t *testing.T) {
	assert.Equal(t, "██░░ 1/…", fit("██░░ 1/2  hello", 9))
	assert.Equal(t, "██░░ 1/2", fit("██░░ 1/2", 9))
	assert.Equal(t, "██░░ 1/2", fit("██░░ 1/2", 0))
}

func TestInAPipeEachTickPrintsAPlainLine(t *testing.T) {
	p := &Bar{total: 88}
	ticks := make(chan time.Time)
	r, w := io.Pipe()
	go p.Narrate(t.Context(), w, ticks)

	p.Show(21, "split × 06")
	ticks <- p.start.Add(30 * time.Second)
	line, err := bufio.NewReader(r).ReadString('\n')
	require.NoError(t, err)
	assert.Equal(t, "… 21 of 88 after 30 s: split × 06\n", line)
}
