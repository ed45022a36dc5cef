package judge

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// appendByte adds a byte to a file, which it creates if need be.
func appendByte(t *testing.T, name string) {
	require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
	text, _ := os.ReadFile(name)
	require.NoError(t, os.WriteFile(name, append(text, 'x'), 0o644))
}

func TestWatchFollowsWhatTheCommandNames(t *testing.T) {
	home, tools := t.TempDir(), t.TempDir()
	mine, python := filepath.Join(home, "mine"), filepath.Join(tools, "python3")
	t.Setenv("HOME", home)
	for _, name := range []string{mine + "/store.py", mine + "/Cargo.toml", home + "/loose.py", home + "/here/sub/store.py", python} {
		appendByte(t, name)
	}
	t.Chdir(home + "/here")
	for command, want := range map[string][]string{
		"python3|sub/store.py":                                {"."},
		"python3|../mine/store.py":                            {".", "../mine"},
		python + "|" + mine + "/store.py":                     {".", python, mine},
		"go|run|" + mine:                                      {".", mine},
		"cargo|run|--manifest-path=../mine/Cargo.toml":        {".", "../mine"},
		"sh|-c|cd /; python3 ~/mine/store.py >/dev/null 2>&1": {".", mine},
		"python3|" + home + "/loose.py":                       {".", home + "/loose.py"},
	} {
		assert.Equal(t, want, pathsToWatch(strings.Split(command, "|")), command)
	}
}

func TestWatchSeesWhatThePersonChangesAndNothingElse(t *testing.T) {
	t.Chdir(t.TempDir())
	appendByte(t, "store.py")
	synctest.Test(t, func(t *testing.T) {
		runs := 0
		started := make(chan int, 100)
		go rerunOnChange(t.Context(), io.Discard, []string{"python3", "store.py"}, func() (int, error) {
			runs++
			started <- runs
			appendByte(t, "store.log")
			if runs == 3 {
				appendByte(t, "helper.py")
			}
			if runs == cap(started) {
				return 0, errors.New("it never stops")
			}
			return 0, nil
		})
		after := func(change string) int {
			appendByte(t, change)
			<-time.After(time.Minute)
			return len(started)
		}
		assert.Equal(t, 1, after(".store.py.swp"), "neither the store's log nor an editor's file counts")
		assert.Equal(t, 2, after("settings.json"))
		assert.Equal(t, 4, after("store.py"), "a source file that is saved during a run counts")
	})
}
