package layout_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/util/testdir"
)

const oldStories = "harness/internal/stories/sandbox04/"

func courseWithOldStories(t *testing.T) (dir string) {
	return tinyCourse(t, map[string]string{
		"harness/lab/cmd/trace/main.go":             "package main\n\nfunc main() {}\n",
		"steps/04-journal/main.go":                  "package main\n\nfunc main() {}\n",
		"steps/04-journal/stories/99-taken.txt":     "new",
		"steps/04-journal/stories/99-taken-2.txt":   "newer",
		oldStories + "99-taken.txt":                 "old",
		oldStories + "99-my seat.txt":               "mine",
		"harness/lab/sandbox/sandbox04/99-kept.txt": "committed",
	})
}

func TestSavedStoriesMoveToStep04AndOverwriteNone(t *testing.T) {
	for _, line := range []string{"make sandbox-4", "make step-04"} {
		dir := courseWithOldStories(t)
		said, status := typeInCourse(t, dir, line)
		assert.Zero(t, status, said)
		assert.Contains(t, said, "99-taken.txt is now steps/04-journal/stories/99-taken-3.txt")
		assert.Equal(t, map[string]string{
			"99-taken.txt": "new", "99-taken-2.txt": "newer", "99-taken-3.txt": "old", "99-my seat.txt": "mine", "99-kept.txt": "committed",
		}, testdir.Files(t, filepath.Join(dir, "steps/04-journal/stories")), line)
		assert.NoDirExists(t, filepath.Join(dir, "harness/internal"))

		said, _ = typeInCourse(t, dir, line)
		assert.NotContains(t, said, "is now")
	}
}

func TestSavedStoriesStayDuringAnExercise(t *testing.T) {
	dir := courseWithOldStories(t)
	said, status := typeInCourse(t, dir, "git init -q -b exercise/4.1 && sh harness/scripts/move-stories.sh")
	assert.Zero(t, status, said)
	assert.Len(t, testdir.Files(t, filepath.Join(dir, oldStories)), 2)
}
