package layout_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// typeAtMakefile types a line beside a copy of the Makefile. Its scripts only print their arguments
// and their settings.
func typeAtMakefile(t *testing.T, line string) string {
	t.Helper()
	dir := t.TempDir()
	scripts := filepath.Join(dir, "harness", "scripts")
	require.NoError(t, os.MkdirAll(scripts, 0o755))
	for _, name := range []string{"Makefile", "harness/scripts/settings.mk", "harness/scripts/clone.sh", "harness/scripts/sandbox.sh"} {
		text, err := os.ReadFile(filepath.Join(root, name))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), text, 0o644))
	}
	const show = `printf '<%s>' "$@"; echo; env | grep -E '^(MINE|FROM|RUN|ONLY|MAP|SEEDS?|DISK|DATA)=.' | sort`
	for _, name := range []string{"run", "scratch", "judge", "sim", "launch", "break", "handout", "dist", "mkdocs", "test"} {
		require.NoError(t, os.WriteFile(filepath.Join(scripts, name+".sh"), []byte(show), 0o644))
	}
	require.NoError(t, os.WriteFile(filepath.Join(scripts, "step.sh"), []byte("echo step"), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(scripts, "need-go.sh"), nil, 0o644))

	cmd := exec.CommandContext(t.Context(), "sh", "-c", line)
	cmd.Dir = dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "GOTOOLCHAIN=local", "GOTELEMETRY=off"}
	said, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s: %s", line, said)
	return string(said)
}

func TestOnlyTheCommandLineAsksForTheAnswerKey(t *testing.T) {
	assert.Contains(t, typeAtMakefile(t, "make mark SHEET=class KEY=1"), "<mark><-key=1><class>")
	assert.Contains(t, typeAtMakefile(t, "KEY=1 make mark SHEET=class"), "<mark><class>")
}

func TestAnExportedSettingCountsLikeOneOnTheCommandLine(t *testing.T) {
	for _, c := range []struct{ setting, verb, want string }{
		{"SEED=alice", "problems-7", "<-seed><alice><7>"},
		{"SEED=2", "break-sqlite", "<-seed><2>"},
		{"SEED=17", "sim-4", "SEED=17"},
		{"SEEDS=200 DISK=1", "sim-4", "DISK=1\nSEEDS=200"},
		{"MAP=Success=OK ONLY=kill", "judge-raft", "MAP=Success=OK\nONLY=kill"},
		{"RUN='serve $PORT'", "judge-1", "RUN=serve $PORT"},
		{"FROM=4 MINE=../other", "scratch", "FROM=4\nMINE=../other"},
		{"SHEET='my sheet'", "mark", "<mark><my sheet>"},
		{"SHEET=class CSV='my table.csv'", "mark", "<mark><-csv><my table.csv><class>"},
		{"GROUP=b", "run-8", "<-group><b>"},
		{"ACKS=async", "run-5", "<-acks><async>"},
		{"ACKS=async", "fresh-5", "<-acks><async>"},
		{"TO=../class", "handout", "<../class>"},
		{"TARGETS=here", "dist", "<here>"},
	} {
		assert.Contains(t, typeAtMakefile(t, c.setting+" make "+c.verb), c.want)
		assert.Contains(t, typeAtMakefile(t, "make "+c.verb+" "+c.setting), c.want)
	}
}

func TestAnExportedSettingReachesOnlyTheStepsThatUseIt(t *testing.T) {
	for step, flags := range map[string]string{"1": "", "4": "", "05": "<-acks><async>", "6": "<-acks><async>", "7": "", "8": "<-group><b>"} {
		assert.Equal(t, "<./step>"+flags+"\n", typeAtMakefile(t, "ACKS=async GROUP=b make run-"+step))
	}
	assert.Contains(t, typeAtMakefile(t, "ACKS=async GROUP=b make fresh-7"), "fresh><step><><>\n<./step>\n")
	assert.Contains(t, typeAtMakefile(t, "make fresh-7 ACKS=async"), "fresh><step><><async>\n", "what is typed is checked")
}

func TestTheJudgeCanTellATypedSeedFromAnExportedOne(t *testing.T) {
	assert.Contains(t, typeAtMakefile(t, "SEEDS=20 make judge-4 SEED='a b'"), "<4><SEED=a b>\n")
	assert.Contains(t, typeAtMakefile(t, "SEED=alice make judge-4 SEEDS=20"), "<4><SEEDS=20>\n")
}

func TestTheMatrixTakesTypedSeeds(t *testing.T) {
	assert.Contains(t, typeAtMakefile(t, "make matrix SEED=3 SEEDS=20"), "<matrix><-seed><3><-seeds><20>\n")
	assert.Contains(t, typeAtMakefile(t, "SEED=alice make matrix"), "<matrix>\n")
}

func TestAVariableOfAnotherProgramCountsOnlyOnTheCommandLine(t *testing.T) {
	for verb, name := range map[string]string{"serve": "PORT", "run-members": "PORT", "judge-1": "DATA", "mutation": "FLAGS", "scratch": "IN", "trace-5": "STORY"} {
		said := typeAtMakefile(t, name+"=4711 make "+verb)
		assert.NotContains(t, said, "4711")
		assert.Contains(t, said, name+" in the environment is ignored")

		said = typeAtMakefile(t, name+"=1 make "+verb+" "+name+"=4711")
		assert.Contains(t, said, "4711")
		assert.NotContains(t, said, "ignored")
	}
	assert.NotContains(t, typeAtMakefile(t, "GROUP=staff make run-8"), "staff")
	assert.NotContains(t, typeAtMakefile(t, "ACKS=all make run-5"), "<-acks>")
}

func TestOnlyTheSandboxOfStep07RunsPlainRaft(t *testing.T) {
	assert.Contains(t, typeAtMakefile(t, "make sandbox-7 RAFT=plain"), "<-plain-sandbox>")
	assert.Contains(t, typeAtMakefile(t, "! make sandbox-7 RAFT=fancy"), "RAFT=fancy: the only value is plain")
	for _, verb := range []string{"sandbox-5", "run-7", "fresh-7", "step-7", "trace-7"} {
		assert.Contains(t, typeAtMakefile(t, "! make "+verb+" RAFT=plain"), "RAFT works only with step 7's sandbox")
	}

	exported := typeAtMakefile(t, "RAFT=plain make sandbox-7")
	assert.Contains(t, exported, "RAFT in the environment is ignored")
	assert.Contains(t, exported, "<-sandbox>")
}

func TestAStorysNameIsOneArgument(t *testing.T) {
	assert.Contains(t, typeAtMakefile(t, "make trace-5"), "trace><step>\n")
	assert.Contains(t, typeAtMakefile(t, `make trace-5 STORY="Bob's \$seat; *"`), "<step><Bob's $seat; *>\n")
}

func TestOurTestsDoNotInheritAReadersSettings(t *testing.T) {
	assert.Equal(t, "<>\n", typeAtMakefile(t, "MINE=../other RUN=store ONLY=kill SEED=alice make test"))
}

func TestAVerbWithoutItsNumberSaysWhatToType(t *testing.T) {
	for _, verb := range regexp.MustCompile(`(?m)^([a-z]+)-%:`).FindAllStringSubmatch(typeAtMakefile(t, "cat Makefile"), -1) {
		if verb[1] != "break" { // it lists its experiments
			assert.Contains(t, typeAtMakefile(t, "! make "+verb[1]+" 5"), "needs a hyphen and a number")
		}
	}
	assert.Contains(t, typeAtMakefile(t, "! make step 2"), "make step-2")
}

func TestHelpFitsOneScreen(t *testing.T) {
	help := typeAtMakefile(t, "make")
	assert.Less(t, strings.Count(help, "\n"), 24)
	assert.Contains(t, help, "make help-all")
	for line := range strings.SplitSeq(help+typeAtMakefile(t, "make help-all"), "\n") {
		assert.LessOrEqual(t, utf8.RuneCountInString(line), 80, line)
	}
}

func TestHelpOffersOurStepsAndThenYourStore(t *testing.T) {
	assert.Regexp(t, `(?s)make run-N .*make step-N .*make scratch .*make judge-N `, typeAtMakefile(t, "make"))
}

func TestHelpAllNamesEveryVerb(t *testing.T) {
	help := typeAtMakefile(t, "make help-all")
	phony := typeAtMakefile(t, "sed -n 's/^.PHONY://p' Makefile")
	patterns := regexp.MustCompile(`(?m)^[a-z]+-%`).FindAllString(typeAtMakefile(t, "cat Makefile"), -1)
	for _, verb := range append(strings.Fields(phony), patterns...) {
		if verb != "go" && verb != "notice" && !strings.HasPrefix(verb, "help") {
			assert.Contains(t, help, " "+strings.TrimSuffix(verb, "%"))
		}
	}
}
