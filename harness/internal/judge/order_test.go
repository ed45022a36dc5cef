package judge

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/judge/part"
	"zeyrho/harness/internal/judge/stages"
)

func namesOf(tests []placedTest) (names []string) {
	for _, test := range tests {
		names = append(names, test.Name)
	}
	return names
}

func TestTheReaderHearsFirstAboutTheNewestTests(t *testing.T) {
	for first, o := range map[string]options{
		"kill":        {step: 4},
		"rules":       {step: 7},
		"multi-key":   {step: stages.Last},
		"spare-disks": {step: stages.Last, part: part.Members},
	} {
		o.outputDir = t.TempDir()
		names := namesOf(o.byUrgency(o.tests()))
		assert.Equal(t, []string{"hello", "baseline", first}, names[:3])
		assert.ElementsMatch(t, namesOf(o.tests()), names, "a green verdict must still mean every test")
	}
}

func TestWhatWasRedLastTimeComesFirst(t *testing.T) {
	o := options{step: 7, outputDir: t.TempDir()}
	tests := o.tests()
	for _, name := range []string{"disk-full", "half-a-transfer"} {
		page := historyPagePath(o.historyPath(tests[slices.Index(namesOf(tests), name)]))
		require.NoError(t, os.MkdirAll(filepath.Dir(page), 0o755))
		require.NoError(t, os.WriteFile(page, nil, 0o644))
	}

	ordered := o.byUrgency(tests)
	assert.Equal(t, "disk-full", ordered[2].Name)
	assert.Equal(t, "Red last time", ordered[2].heading)
	assert.Equal(t, "half-a-transfer", ordered[len(ordered)-1].Name, "a planned failure stays at the end")
}
