package lab

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// screen calls a function with everything that is drawn on it.
type screen func(text string)

func (s screen) Write(b []byte) (int, error) {
	s(string(b))
	return len(b), nil
}

func TestALiveStatusIsRedrawnUntilAKeyIsPressed(t *testing.T) {
	in, keyboard, err := os.Pipe()
	require.NoError(t, err)
	defer func(old *os.File) { os.Stdin = old }(os.Stdin)
	os.Stdin = in
	defer in.Close()
	defer keyboard.Close()

	tables, last := 0, ""
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	live(ctx, screen(func(text string) {
		last = text
		tables += strings.Count(text, "press ctrl-C to stop")
		if tables == 2 {
			keyboard.WriteString("\x03")
		}
	}), func(context.Context) string { return "a table\n" })
	require.NoError(t, ctx.Err(), "ctrl-C must end it")
	require.GreaterOrEqual(t, tables, 2)
	require.Contains(t, last, "\x1b[?1049l", "the terminal must get its own screen back")
}
