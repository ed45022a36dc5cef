package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/feature"
	"zeyrho/harness/util/testdir"
)

func readFromRoot(t *testing.T, name string) string {
	return testdir.Text(t, "../../"+name)
}

func TestTheWeeklyRunHasEveryColumn(t *testing.T) {
	job := regexp.MustCompile(`(?m)^ +- go run \./harness matrix -full -steps (\S+)$`)
	var covered []string
	for _, m := range job.FindAllStringSubmatch(readFromRoot(t, ".github/workflows/full.yml"), -1) {
		columns, err := parseSteps(m[1])
		require.NoError(t, err)
		covered = append(covered, columns...)
	}
	assert.ElementsMatch(t, feature.Columns(), covered, "full.yml must run each column once")
}

// Since go.mod follows each release of Go, a second version would repeat every job on the same Go.
func TestTheWeeklyRunUsesOnlyTheNewestGo(t *testing.T) {
	versions := regexp.MustCompile(`go-version: (\S+)`).FindAllStringSubmatch(readFromRoot(t, ".github/workflows/full.yml"), -1)
	require.NotEmpty(t, versions)
	for _, m := range versions {
		assert.Equal(t, "stable", m[1])
	}
}

func TestEveryChangeIsTestedOnTheOldestGo(t *testing.T) {
	oldest := regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindStringSubmatch(readFromRoot(t, "go.mod"))
	require.NotNil(t, oldest)
	assert.Contains(t, readFromRoot(t, ".github/workflows/test.yml"), "go-version: '"+oldest[1]+"'")
	assert.Contains(t, readFromRoot(t, ".devcontainer/devcontainer.json"), "/go:"+oldest[1]+"-")
}

func TestTheWorkflowsRunEveryJob(t *testing.T) {
	jobs := append(listIn(t, ".ci/run", "change"), listIn(t, ".ci/run", "slower")...)
	assert.Contains(t, readFromRoot(t, ".github/workflows/test.yml"), "job: ["+strings.Join(jobs, ", ")+"]")
	assert.Contains(t, readFromRoot(t, ".github/workflows/full.yml"), "- .ci/run teeth\n")
}

func TestNoPackageOrCheckIsLeftOutOfTheTiers(t *testing.T) {
	tiers := append(listIn(t, ".ci/run", "change"), listIn(t, ".ci/run", "slower")...)
	checks := listIn(t, "harness/scripts/check.sh", "usual")
	assert.Subset(t, tiers, checks)

	jobsOfPackages := regexp.MustCompile(`\) echo (\w+) ;;`).FindAllStringSubmatch(readFromRoot(t, "harness/scripts/gotest.sh"), -1)
	require.NotEmpty(t, jobsOfPackages)
	for _, m := range jobsOfPackages {
		assert.Contains(t, append(checks, "test"), m[1])
	}
}

// listIn returns the words of a variable in a script.
func listIn(t *testing.T, script, variable string) []string {
	m := regexp.MustCompile(`(?m)^` + variable + `='(.*)'$`).FindStringSubmatch(readFromRoot(t, script))
	require.NotNil(t, m, "%s does not set %s", script, variable)
	return strings.Fields(m[1])
}

func TestAReleaseTriesEveryArchiveAndCanBeRehearsed(t *testing.T) {
	workflow := readFromRoot(t, ".github/workflows/release.yml")
	targets := regexp.MustCompile(`(?m)^all=.(.*).$`).FindStringSubmatch(readFromRoot(t, "harness/scripts/dist.sh"))
	require.NotNil(t, targets)
	for target := range strings.FieldsSeq(targets[1]) {
		assert.Regexp(t, `(?m)^ +- \S+ # `+target+`$`, workflow)
	}
	assert.Contains(t, workflow, "workflow_dispatch:")
	assert.Contains(t, workflow, "needs: try\n    if: github.event_name == 'push'\n")
}

// Codespaces ignores workspaceMount, so nothing may depend on where the clone is.
func TestTheDevelopmentContainerUsesTheDefaultMount(t *testing.T) {
	assert.NotRegexp(t, `workspaceMount|workspaceFolder`, readFromRoot(t, ".devcontainer/devcontainer.json"))
}

// A volume would hide the store that a reader already has, on their own machine and in Codespaces.
func TestTheReadersStoreOutlivesTheDevelopmentContainer(t *testing.T) {
	settings := readFromRoot(t, ".devcontainer/devcontainer.json")
	assert.Contains(t, settings, `"mounts": ["source=${localWorkspaceFolder}/../mine,target=/workspaces/mine,type=bind"]`)
	assert.Contains(t, settings, `"initializeCommand": ["mkdir", "-p", "${localWorkspaceFolder}/../mine"]`, "Docker refuses to mount a missing folder")
}

func TestTheWorkflowFollowsTheAdviceForTheContainerOnArm64(t *testing.T) {
	_, job, _ := strings.Cut(readFromRoot(t, ".github/workflows/test.yml"), "\n  container:")
	assert.Regexp(t, `runs-on: \S+-arm\n`, job)
	assert.Contains(t, job, "try -sight | grep -x power")

	advice := regexp.MustCompile("`(sudo apt-get install [^`]+)`").FindAllStringSubmatch(readFromRoot(t, "docs/from-scratch/index.md"), -1)
	require.NotEmpty(t, advice)
	for _, m := range advice {
		assert.Contains(t, strings.ReplaceAll(job, " --yes", ""), m[1]+"\n")
	}
}

func TestTheWeeklyRunTestsTheThemeThatIsPublished(t *testing.T) {
	for _, workflow := range []string{"site.yml", "full.yml"} {
		assert.Contains(t, readFromRoot(t, ".github/workflows/"+workflow), "install -r harness/scripts/requirements.txt", workflow)
	}
}
