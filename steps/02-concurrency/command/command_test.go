package command_test

import (
	"os"
	"path/filepath"
	"testing"

	"zeyrho/steps/02-concurrency/command"
)

func TestStatusSaysHowFullTheFileIs(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("XDG_STATE_HOME", dir)
	script, answers := filepath.Join(dir, "script"), filepath.Join(dir, "answers")
	if err := os.WriteFile(script, []byte("put k v\nstatus\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	in, err := os.Open(script)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	out, err := os.Create(answers)
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()

	stdin, stdout := os.Stdin, os.Stdout
	os.Stdin, os.Stdout = in, out
	status := command.Run("02", []string{"-file", filepath.Join(dir, "new.kv"), "-size", "10000"})
	os.Stdin, os.Stdout = stdin, stdout

	if status != 0 {
		t.Fatalf("the program ends with status %d, want 0", status)
	}
	got, err := os.ReadFile(answers)
	if err != nil {
		t.Fatal(err)
	}
	if want := "ok, version 1\n32 of 5904 bytes used\n"; string(got) != want {
		t.Fatalf("put and status answer %q, want %q: the header takes 4,096 bytes", got, want)
	}
}
