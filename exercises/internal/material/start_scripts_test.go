package material

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// inStarter returns a function that runs a line of sh in a folder with a starter's files, and returns its output.
// In that line, "fake NAME SCRIPT" replaces a program from then on.
func inStarter(t *testing.T, installed, script string) func(line string) string {
	if said, err := exec.Command("sh", "-c", installed).CombinedOutput(); err != nil {
		t.Skipf("needs %s to succeed: %v %s", installed, err, said)
	}
	ours, err := filepath.Abs("../../your-own-store")
	require.NoError(t, err)
	dir, bin := filepath.Join(t.TempDir(), "my store"), t.TempDir()
	require.NoError(t, os.Mkdir(dir, 0o755))
	run := func(line string) string {
		const fake = `fake() { printf '#!/bin/sh\n%s\n' "$2" >"$BIN/$1"; chmod +x "$BIN/$1"; }; `
		cmd := exec.Command("sh", "-c", fake+line)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "BIN="+bin, "OURS="+ours, "PATH="+bin+":"+os.Getenv("PATH"))
		said, _ := cmd.CombinedOutput() // the callers check what it says
		return string(said)
	}
	require.Empty(t, run(`cp "$OURS/Cargo.toml" .; cp "$OURS/`+script+`" start.sh`))
	return run
}

func TestTheRustStarterBuildsAgainAfterAnyChange(t *testing.T) {
	run := inStarter(t, "cargo --version", "start-rust.sh")
	run(`echo 'fn main() { print!("{} {:?} {}", include_str!("word"), option_env!("TONE"), cfg!(debug_assertions)) }' >store.rs`)
	assert.Equal(t, "a None false", run(`printf a >word; sh start.sh`))
	assert.Equal(t, "b None false", run(`printf b >word; touch -t 200101010000 word; sh start.sh`))
	assert.Equal(t, `b Some("loud") false`, run(`TONE=loud sh start.sh`))
	assert.Equal(t, "b None true", run(`RUSTFLAGS=-Cdebug-assertions sh start.sh`))
	assert.Equal(t, "c None false", run(`printf c >word; CARGO_BUILD_TARGET=$(rustc -vV | sed -n 's/^host: //p') sh start.sh`))
	assert.Equal(t, "c None false", run(`sh start.sh`))
	assert.Equal(t, "c None true", run(`mkdir ../.cargo; echo 'profile.release.debug-assertions = true' >../.cargo/config.toml; sh start.sh`))

	run(`mkdir -p ../wal/src; printf '[package]\nname = "wal"\nversion = "0.1.0"\n' >../wal/Cargo.toml
		echo 'wal = { path = "../wal" }' >>Cargo.toml; echo 'fn main() { print!("{}", wal::N) }' >store.rs`)
	assert.Equal(t, "1", run(`echo 'pub const N: u8 = 1;' >../wal/src/lib.rs; sh start.sh`))
	assert.Equal(t, "2", run(`echo 'pub const N: u8 = 2;' >../wal/src/lib.rs; touch -t 200101010000 ../wal/src/lib.rs; sh start.sh`))
	assert.Equal(t, "1", run(`echo 'pub const N: u8 = 1 + cfg!(feature = "sync") as u8;' >../wal/src/lib.rs
		printf '[features]\nsync = []\n' >>../wal/Cargo.toml; sh start.sh`))
	assert.Equal(t, "2", run(`echo 'default = ["sync"]' >>../wal/Cargo.toml; sh start.sh`))

	const savedMeanwhile = `fake cargo "$(command -v cargo) \"\$@\"; echo 'pub const N: u8 = 4;' >../wal/src/lib.rs"; `
	assert.Equal(t, "3", run(savedMeanwhile+`echo 'pub const N: u8 = 3;' >../wal/src/lib.rs; sh start.sh`))
	assert.Equal(t, "4", run(`rm "$BIN/cargo"; sh start.sh`))
	assert.Equal(t, "2", run(`echo 'pub const N: u8 = 2;' >../wal/src/lib.rs; touch -t 209901010000 ../wal/src/lib.rs; sh start.sh`))

	assert.Equal(t, "2", run(`fake cargo 'echo building >&2; exit 1'; PORT=1 DIR=a sh start.sh`), "nothing has changed")
	assert.Equal(t, "building\n", run(`fake rustc 'echo rustc 1.100.0'; sh start.sh`))
	assert.Contains(t, run(`fake rustc 'echo rustc 1.57.0'; sh start.sh`), "needs Rust 1.58 or later")
}

func TestTheJavaStarterBuildsAgainAfterAnyChange(t *testing.T) {
	run := inStarter(t, "javac -version", "start-java.sh")
	javac := func(version string) string {
		return `fake javac 'case $1 in -J*) echo openjdk full version \"` + version + `\" ;; *) echo building ;; esac'; `
	}
	run(`touch Store.java; fake java 'echo running'`)
	assert.Equal(t, "building\nrunning\n", run(javac("21.0.1+12")+"sh start.sh"))
	assert.Equal(t, "running\n", run("PORT=1 sh start.sh"), "nothing has changed")
	assert.Equal(t, "building\nrunning\n", run("JDK_JAVAC_OPTIONS=-g sh start.sh"))
	assert.Equal(t, "building\nrunning\n", run(javac("11.0.30+7")+"sh start.sh"))

	const savedMeanwhile = `fake javac 'case $1 in -J*) ;; *) echo building; echo edit >Store.java ;; esac'; `
	assert.Equal(t, "building\nbuilding\nrunning\n", run(savedMeanwhile+"sh start.sh"))
	assert.Equal(t, "building\nrunning\n", run(": >Store.java; sh start.sh"), "the classes of the edit are not taken for those before it")
	assert.Contains(t, run(javac("1.8.0_472-b08")+"sh start.sh"), "needs Java 11 or later")
}

func TestThePythonStarterRunsNoModuleThatWasCompiledEarlier(t *testing.T) {
	run := inStarter(t, "python3 --version", "../../solutions/from-scratch/python/start.sh")
	write := func(n string) string {
		return `echo 'N = ` + n + `' | tee wal.py >raft/log.py; touch -t 200101010000 wal.py raft/log.py; `
	}
	run(`mkdir raft; echo 'import wal, raft.log; print(wal.N, raft.log.N)' >main.py`)
	const byHand = "env -u PYTHONDONTWRITEBYTECODE python3 main.py"
	assert.Equal(t, "1 1\n", run(write("1")+byHand))
	assert.Equal(t, "1 1\n", run(write("2")+byHand), "Python misses this edit")
	assert.Equal(t, "2 2\n", run("sh start.sh"))
}
