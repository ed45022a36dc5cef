package judge

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// This file is about the command sh start.sh. People save that script with any editor, and a teacher
// types one command for a whole class, so the judge runs the script as its author meant it.

// scriptText returns the text of the script in a command such as sh start.sh. It returns "" for any other
// command, and for a script that cannot be read, about which sh will complain.
func (t *options) scriptText() string {
	if len(t.command) != 2 || t.command[0] != "sh" {
		return ""
	}
	path := t.command[1]
	if !filepath.IsAbs(path) {
		path = filepath.Join(t.workDir, path)
	}
	text, _ := os.ReadFile(path)
	return string(text)
}

// prepareCommand returns the command that starts the store's present code from the current folder. It says
// on standard error where that differs from what the reader would get by hand.
func (t *options) prepareCommand() ([]string, error) {
	text := t.scriptText()
	if text == "" {
		return t.commandInFolder(t.command), nil
	}
	name := t.command[1]
	if strings.HasPrefix(text, "\xff\xfe") || strings.HasPrefix(text, "\xfe\xff") {
		return nil, fmt.Errorf("%s is saved as UTF-16, which no shell can read: save it as UTF-8, without a byte order mark", name)
	}
	if strings.Contains(text, watchesOneFile) {
		if err := t.forceRecompile(name); err != nil {
			return nil, err
		}
	}

	plain := strings.ReplaceAll(strings.TrimPrefix(text, "\uFEFF"), "\r\n", "\n")
	shell := shellOf(name, plain)
	if plain != text {
		fmt.Fprintf(os.Stderr, "%s has Windows line ends (CRLF) or a byte order mark, which the judge leaves out.\n"+
			"To run it by hand, save it with LF and without the mark.\n", name)
		shell = append(shell, "-c", plain)
	}
	return t.commandInFolder(append(shell, name)), nil
}

// shellOf returns the shell that a script's first line names, with its flags. It returns sh if the
// line names no shell that this machine has.
func shellOf(name, text string) []string {
	line, _, _ := strings.Cut(text, "\n")
	line, named := strings.CutPrefix(line, "#!")
	words := strings.Fields(line)
	for len(words) > 0 && (filepath.Base(words[0]) == "env" || words[0] == "-S") {
		words = words[1:]
	}
	if !named || len(words) == 0 || filepath.Base(words[0]) == "sh" {
		return []string{"sh"}
	}
	shell := filepath.Base(words[0])
	if slices.Contains([]string{"bash", "dash", "ksh", "zsh"}, shell) {
		for _, program := range []string{words[0], shell} { // the author's machine may keep it elsewhere
			if _, err := exec.LookPath(program); err == nil {
				return append([]string{program}, words[1:]...)
			}
		}
	}
	fmt.Fprintf(os.Stderr, "The first line of %s names %q, which is not a shell on this machine, so sh runs the script.\n"+
		"If that fails, write the script for sh.\n", name, words[0])
	return []string{"sh"}
}

// watchesOneFile is in the start.sh that earlier releases of zeyrho new wrote for Rust. That script
// compiles only after a change to store.rs, whatever has happened to the other files.
const watchesOneFile = "if [ ! store -nt store.rs ]; then"

// forceRecompile makes a script with watchesOneFile compile at its next start. It gives the program
// the date of store.rs.
func (t *options) forceRecompile(script string) error {
	program := filepath.Join(t.workDir, "store")
	source, err := os.Stat(program + ".rs")
	if err == nil {
		err = os.Chtimes(program, time.Time{}, source.ModTime())
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s may start a program that is older than your sources; delete %s and try again: %w", script, program, err)
	}
	fmt.Fprintf(os.Stderr, "%s notices a change only in store.rs, so the judge has it compile now. By hand, it may start an old program.\n"+
		"For a script that notices every file, type zeyrho new rust in an empty folder, and copy start.sh and Cargo.toml from there.\n", script)
	return nil
}
