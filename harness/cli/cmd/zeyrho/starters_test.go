package main_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const hello = "./zeyrho judge-1 ONLY=hello"

// growth says how a starter gets a second file, from which it takes the status of a PUT.
type growth struct {
	installed string // a command that fails if the language is missing
	first     string
	edits     []string // of the first file: old, new, old, new…
	second    string
	text      string // of the second file, with %s for the status
}

var growths = map[string]growth{
	"go": {"go version", "store.go", []string{"http.StatusNotImplemented", "status"},
		"wal.go", "package main\n\nconst status = %s\n"},
	"java": {"javac -version", "Store.java", []string{"404 : 501", "404 : Wal.STATUS"},
		"Wal.java", "class Wal { static final int STATUS = %s; }\n"},
	"javascript": {"node --version", "store.js", []string{"const http", "const wal = require(\"./wal.js\");\nconst http", "(501)", "(wal.status)"},
		"wal.js", "exports.status = %s;\n"},
	"python": {"python3 --version", "start.py", []string{"from server", "import wal\nfrom server", "=BAD_REQUEST", `=wal.STATUS if cmd["Op"] == "put" else 404`},
		"wal.py", "STATUS: int = %s\n"},
	"rust": {"cargo --version", "store.rs", []string{"(501,", "(wal::STATUS.try_into().unwrap(),", "fn main", "mod wal;\nfn main"},
		"wal.rs", "pub const STATUS: u32 = %s;\n"}, // try_into needs edition 2021
}

// withTools returns u with this machine's programs, or skips the test if the command installed fails.
func (u user) withTools(installed string) user {
	if said, err := exec.Command("sh", "-c", installed).CombinedOutput(); err != nil {
		u.Skipf("needs %s to succeed: %v %s", installed, err, said)
	}
	u.env = append(os.Environ(), "PATH="+u.bin+":"+os.Getenv("PATH"), "TMPDIR="+u.TempDir(), "MINE=")
	return u
}

func (u user) write(name, text string) {
	require.NoError(u, os.WriteFile(filepath.Join(u.dir, name), []byte(text), 0o755))
}

// begin makes the starter of a language use a second file.
func (u user) begin(language string) growth {
	g := growths[language]
	u.types("./zeyrho new "+language, 0)
	u.write(g.first, strings.NewReplacer(g.edits...).Replace(read(u.T, u.dir, g.first)))
	return g
}

// save writes the second file with an old date, as if it were restored from a copy.
func (u user) save(g growth, status string) {
	u.write(g.second, fmt.Sprintf(g.text, status))
	require.NoError(u, os.Chtimes(filepath.Join(u.dir, g.second), time.Time{}, time.Unix(1e9, 0)))
}

// followsTheSecondFile changes only the second file.
func (u user) followsTheSecondFile(g growth) {
	u.save(g, "501")
	assert.Regexp(u, `answered: +501`, u.types(hello, 1))

	u.save(g, "503") // the same date and size
	assert.Regexp(u, `answered: +503`, u.types(hello, 1))

	u.save(g, "?")
	said := u.types(hello, 1)
	assert.Contains(u, said, "did not start")
	assert.NotContains(u, said, "answered:", "the program from before the mistake was judged")

	u.save(g, "500 + 2")
	assert.Regexp(u, `answered: +502`, u.types(hello, 1))
}

func startersTakeASecondFile(t *testing.T, unpacked string) {
	for language, g := range growths {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			u := newUser(t, unpacked).withTools(g.installed)
			u.followsTheSecondFile(u.begin(language))
		})
	}
}

func savedScriptsStartTheStore(u user) {
	u = u.withTools("bash --version")
	const (
		start = "exec ./zeyrho run 3 -serve -listen 127.0.0.1:$PORT\n"
		bash  = "set -euo pipefail\nwords=(a b)\n[[ -f $0 ]]\n" + start
	)
	windows := strings.NewReplacer("\n", "\r\n").Replace
	for script, remark := range map[string]string{
		windows("set -e\n\n" + start):            "Windows line ends",
		"\uFEFF" + start:                         "byte order mark",
		"\uFEFF" + windows("#!/bin/bash\n"+bash): "Windows line ends",
		"#!/usr/bin/env bash\n" + bash:           "",
		"#!/elsewhere/bash -e\n" + bash:          "",
		"#!/bin/nonsense\n" + start:              `"/bin/nonsense"`,
	} {
		u.write("start.sh", script)
		before, _, green := strings.Cut(u.types(hello, 0), "✓ hello")
		assert.True(u, green, "%q", script)
		assert.Contains(u, before, remark)
		assert.Equal(u, remark != "", strings.Contains(before, "start.sh"), "%q: %s", script, before)
	}

	u.write("start.sh", windows(start))
	assert.Contains(u, u.types("./zeyrho grade -stage 1 . -- sh start.sh", 0), "2 of 2 points")
	wide := strings.Join(strings.Split(start, ""), "\x00") + "\x00" // UTF-16
	u.write("start.sh", "\xff\xfe"+wide)
	assert.Contains(u, u.types(hello, 0), "✓ hello")
	u.write("start.sh", wide)
	assert.Contains(u, u.types(hello, 3), "save it as UTF-8")
	assert.Contains(u, u.types("./zeyrho grade -stage 1 . -- sh start.sh", 0), "save it as UTF-8")
}

func variablesAreReadAsByMake(u user) {
	const store = "../zeyrho run 3 -serve -listen 127.0.0.1:$PORT"
	require.NoError(u, os.Mkdir(filepath.Join(u.dir, "mine"), 0o755))
	u.write("mine/start.sh", "exec "+store)
	for _, line := range []string{
		`HOME=$PWD ` + hello + ` 'MINE=~/mine' 'DATA=~'`,
		`./zeyrho ONLY=hello judge-1 MINE=mine`,
		hello + ` MINE=mine RUN='` + store + `'`,
		`MINE=mine ` + hello + ` RUN='` + store[1:] + `'`,
	} {
		assert.Contains(u, u.types(line, 0), "✓ hello", line)
	}
	assert.Contains(u, u.types("MINE=mine "+hello+" MINE=", 3), "there is no start.sh")
}
