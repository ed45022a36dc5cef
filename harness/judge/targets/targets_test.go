package targets

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestEachNameChoosesItsTests(t *testing.T) {
	for which, want := range map[string]string{
		"1": "-stage 1", "08": "-stage 8", "raft": "-raft", "shards": "-part shards", "two-phase-commit": "-challenge two-phase-commit",
	} {
		g, err := Runner{}.goalOf(which)
		require.NoError(t, err)
		assert.Equal(t, want, strings.Join(g.flags, " "))
		assert.DirExists(t, "../../../"+g.ours)
	}
	for _, which := range []string{"", "0", "9", "007", "shard"} {
		_, err := Runner{Command: "make"}.goalOf(which)
		assert.ErrorContains(t, err, "make judge-1 to make judge-8", which)
	}
}

func TestVariablesCountTypedOrExported(t *testing.T) {
	names := []string{"MINE", "RUN", "ONLY", "MAP", "DATA", "PORT"}
	for _, c := range []struct{ exported, typed, want string }{
		{"MINE=a ONLY=kill MAP=A=B", "", " MINE=a ONLY=kill MAP=A=B"},
		{"MINE=a", "MINE=b", " MINE=b"},
		{"RUN=x", "RUN=", " RUN=''"},
		{"DATA=d PORT=1", "", ""},
		{"", "DATA=d PORT=1", " DATA=d PORT=1"},
		{"MINE=a", "RUN=x", " RUN=x"},
		{"RUN=$PORT", "MINE=a", " MINE=a RUN='$PORT'"},
	} {
		for _, name := range names {
			t.Setenv(name, "")
		}
		for setting := range strings.FieldsSeq(c.exported) {
			name, value, _ := strings.Cut(setting, "=")
			t.Setenv(name, value)
		}
		vars, err := readVariables(strings.Fields(c.typed), names...)
		require.NoError(t, err)
		assert.Equal(t, c.want, vars.spell(names...), "%+v", c)
	}
}

func TestRunGetsAShellOnlyIfItNeedsOne(t *testing.T) {
	t.Setenv("HOME", "/home/ada")
	for run, want := range map[string]string{
		`java -Dx=y Store`:       `java|-Dx=y|Store`,
		`python3 'my store' ~/x`: `python3|my store|/home/ada/x`,
		`serve $PORT $$DIR`:      `sh|-c|serve $PORT $DIR`,
		`cd x && ./store`:        `sh|-c|cd x && ./store`,
		`DEBUG=1 ./store`:        `sh|-c|DEBUG=1 ./store`,
		`./store 'open`:          `sh|-c|./store 'open`,
	} {
		assert.Equal(t, want, strings.Join(commandOf(t.Context(), run, ""), "|"))
	}
}

func TestTheDownloadStartsTheScriptOrRun(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile(startScript, nil, 0o644))
	for want, vars := range map[string]variables{
		"-- sh start.sh":       {},
		"-in . -- sh start.sh": {"MINE": "."},
		"-in ../ -- ./store":   {"MINE": "../", "RUN": "./store"},
	} {
		flags, err := Runner{}.storeFlags(t.Context(), "judge-1", goal{}, vars)
		require.NoError(t, err)
		assert.Equal(t, want, strings.Join(flags, " "))
	}
}

func TestMakeStartsTheScriptOfAFolderWithoutGo(t *testing.T) {
	above := t.TempDir()
	t.Chdir(above)
	require.NoError(t, os.Mkdir("clone", 0o755))
	require.NoError(t, os.Mkdir("mine", 0o755))
	require.NoError(t, os.WriteFile("mine/"+startScript, nil, 0o644))
	t.Chdir("clone")
	inClone := Runner{InClone: true}
	for want, vars := range map[string]variables{
		"-in ../mine -- sh start.sh":            {},
		"-in " + above + "/mine -- sh start.sh": {"MINE": above + "/mine"},
		"-- ./store":                            {"RUN": "./store"},
	} {
		flags, err := inClone.storeFlags(t.Context(), "judge-1", goal{}, vars)
		require.NoError(t, err)
		assert.Equal(t, want, strings.Join(flags, " "))
	}

	require.NoError(t, os.WriteFile("../mine/main.go", nil, 0o644))
	assert.True(t, inClone.buildsStore(variables{}), "a Go program gets its unit tests and the simulator, even with a script")
}

func TestOnlyAWholeRaftInGoIsOfferedTheSimulator(t *testing.T) {
	inClone := Runner{Command: "make", InClone: true}
	assert.Contains(t, inClone.simulatorOffer(goal{name: "7"}, variables{"MINE": "my store", "DATA": "d"}), ": make sim-7 MINE='my store' SEEDS=500")
	assert.Empty(t, inClone.simulatorOffer(goal{name: "6"}, variables{}))
	assert.Empty(t, inClone.simulatorOffer(goal{name: "8"}, variables{"ONLY": "split"}))
	assert.Empty(t, inClone.simulatorOffer(goal{name: "8"}, variables{"RUN": "node store.js"}))
	assert.Empty(t, Runner{Command: "./zeyrho"}.simulatorOffer(goal{name: "8"}, variables{}), "the download has no simulator")
}
