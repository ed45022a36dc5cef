package pythonstage_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/course/pythonstage"
)

const root = "../../../.."

func TestTheEarlierStagesKeepNoCopyOfAGivenFile(t *testing.T) {
	for n := range 8 {
		folder, err := pythonstage.Folder(fmt.Sprint(n))
		require.NoError(t, err)
		for _, name := range pythonstage.Given() {
			assert.NoFileExists(t, filepath.Join(root, folder, name))
		}
	}
}

func TestAStageHoldsNothingOfALaterLesson(t *testing.T) {
	introduced := map[string]int{
		`Lock\b`: 2, `Seq`: 3, `fsync`: 4, `quorum`: 5, `(?i)snapshot`: 6, `(?i)\bterms?\b|_term|vote`: 7, `(?i)txn`: 8,
	}
	for n := range 9 {
		files, err := pythonstage.Files(os.DirFS(root), fmt.Sprint(n))
		require.NoError(t, err)
		for _, name := range pythonstage.Given() {
			delete(files, name)
		}
		for word, stage := range introduced {
			if n < stage {
				assert.NotRegexp(t, word, fmt.Sprint(files), "stage %d", n)
			} else {
				assert.Regexp(t, word, fmt.Sprint(files), "stage %d", n)
			}
		}
	}
}

func TestAnUnknownStageIsToldTheChoice(t *testing.T) {
	for _, stage := range []string{"", "9", "007", "raft", "pre-vote", "../08"} {
		_, err := pythonstage.Files(os.DirFS(root), stage)
		assert.ErrorContains(t, err, "from 1 to 8", stage)
	}
}
