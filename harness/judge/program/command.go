package program

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/rig/describe"
	"zeyrho/steps/support/saved"
)

// Command is what a reader has given to start their store. It is often sh start.sh. People save that script with any
// editor, and a teacher types one command for a whole class, so the script is run as its author meant it.
type Command struct {
	Words []string
	Dir   string // the folder in which it runs; "" means the current one
}

// Check refuses a command that cannot be started. In another folder, the shell finds that out. example shows how
// to name a program, in case there is none.
func (c Command) Check(example string) error {
	if len(c.Words) == 0 {
		return fmt.Errorf("which program? Name it after two dashes: %s", example)
	}
	if c.Dir != "" {
		return CheckFolder("-in", c.Dir)
	}
	if _, err := exec.LookPath(c.Words[0]); errors.Is(err, os.ErrPermission) {
		return fmt.Errorf("%s is not executable. To fix that: chmod +x %[1]s", describe.Word(c.Words[0]))
	} else if err != nil {
		return fmt.Errorf("there is no program %q to start: %w", c.Words[0], errors.Unwrap(err))
	}
	return nil
}

// CheckFolder refuses a flag whose value is neither empty nor a folder.
func CheckFolder(flag, value string) error {
	if info, err := os.Stat(value); value != "" && (err != nil || !info.IsDir()) {
		return fmt.Errorf("%s %q: there is no such folder", flag, value)
	}
	return nil
}

// InFolder returns the words that run another command in the store's folder.
func (c Command) InFolder(words []string) []string {
	if c.Dir == "" {
		return words
	}
	return slices.Concat([]string{"sh", "-c", `CDPATH= cd -P -- "$1" && shift && exec "$@"`, "sh", c.Dir}, words)
}

// SubreaperCommand returns the command for Config.Subreaper, given the words that start the verb client.
func SubreaperCommand(client []string) []string {
	return slices.Concat(client, []string{"-keep", "--"})
}

// Script returns the text of the script in a command such as sh start.sh. It returns "" for any other
// command, and for a script that cannot be read, about which sh will complain.
func (c Command) Script() string {
	if len(c.Words) != 2 || c.Words[0] != "sh" {
		return ""
	}
	path := c.Words[1]
	if !filepath.IsAbs(path) {
		path = filepath.Join(c.Dir, path)
	}
	text, _ := os.ReadFile(path)
	return string(text)
}

// Prepare returns the words that start the store's present code from the current folder. It says
// on standard error where that differs from what the reader would get by hand. It also takes the variables
// that turn a part on out of this process's environment, since the store would inherit them.
func (c Command) Prepare() ([]string, error) {
	for _, name := range course.PartVariables { // tcsh sets GROUP by itself
		os.Unsetenv(name)
	}
	text := c.Script()
	if text == "" {
		return c.InFolder(c.Words), nil
	}
	name := c.Words[1]
	decoded, err := saved.Decode([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	plain := strings.ReplaceAll(string(decoded), "\r\n", "\n")

	shell := shellOf(name, plain)
	if plain != text {
		fmt.Fprintf(os.Stderr, "%s has Windows line ends (CRLF) or a byte order mark, which the judge ignores.\nTo "+
			"run it by hand, save it as UTF-8, with LF and without the mark.\n", name)
		shell = append(shell, "-c", plain)
	}
	return c.InFolder(append(shell, name)), nil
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
