package layout_test

import (
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

func TestEverySlowPackageHasAJobThatAsksForIt(t *testing.T) {
	repository(t)
	files, status := runIn(t, root, "git", "grep", "-l", "-F", "slow.Run(", "--", "*_test.go")
	require.Zero(t, status, files)
	for file := range strings.FieldsSeq(files) {
		job, status := runIn(t, root, "sh", "-c", `. harness/scripts/gotest.sh; job_of "$0"`, path.Dir(file))
		require.Zero(t, status, job)
		assert.NotEqual(t, "test\n", job, "no job would run %s; add its folder to job_of in gotest.sh", file)
	}
}

func TestSlowTestsRunOnlyWhenAskedFor(t *testing.T) {
	const failsIfItRuns = `package p

import (
	"flag"
	"testing"

	"zeyrho/harness/util/slow"
)

var _ = flag.String("dist", "", "")

func TestMain(m *testing.M) { slow.Run(m) }
func TestIt(t *testing.T)   { t.Fatal("it ran; full:", slow.Full()) }
`
	dir := tinyCourse(t, map[string]string{
		"harness/util/slow/slow.go":           testdir.Text(t, "../../util/slow/slow.go"),
		"harness/judge/cmd/wasmsim/p_test.go": failsIfItRuns,
	})
	// In this order, a result that Go had cached would show.
	for _, c := range []struct{ line, want string }{
		{"go test ./harness/judge/cmd/wasmsim", "[no tests to run]"},
		{"go test -v ./harness/judge/cmd/wasmsim", "SLOW=1"},
		{"make test", "[no tests to run]"},
		{"make test FULL=1", "left to make check"},
		{"SLOW=1 go test ./harness/judge/cmd/wasmsim", "it ran; full: false"},
		{"FULL=1 go test ./harness/judge/cmd/wasmsim", "it ran; full: true"},
		{"go test ./harness/judge/cmd/wasmsim -run It", "it ran; full: false"},
		{"go test ./harness/judge/cmd/wasmsim -dist DIR", "it ran; full: false"},
		{"make check PARTS=simulator", "it ran; full: false"},
		{"make check PARTS=simulator FULL=1", "it ran; full: true"},
	} {
		said, status := typeInCourse(t, dir, c.line)
		assert.Contains(t, said, c.want, c.line)
		assert.Equal(t, strings.HasPrefix(c.want, "it ran"), status != 0, "%s:\n%s", c.line, said)
	}
}
