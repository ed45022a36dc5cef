package command_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/02-concurrency/command"
)

func TestStatusSaysHowFullTheFileIs(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("XDG_STATE_HOME", dir)
	script, answers := filepath.Join(dir, "script"), filepath.Join(dir, "answers")
	require.NoError(t, os.WriteFile(script, []byte("put k v\nstatus\n"), 0o644))
	in, err := os.Open(script)
	require.NoError(t, err)
	defer in.Close()
	out, err := os.Create(answers)
	require.NoError(t, err)
	defer out.Close()

	stdin, stdout := os.Stdin, os.Stdout
	os.Stdin, os.Stdout = in, out
	status := command.Run("02", []string{"-file", filepath.Join(dir, "new.kv"), "-size", "10000"})
	os.Stdin, os.Stdout = stdin, stdout

	require.Zero(t, status)
	got, err := os.ReadFile(answers)
	require.NoError(t, err)
	require.Equal(t, "ok, version 1\n32 of 5904 bytes are taken\n", string(got), "the header takes 4,096 bytes")
}
