package stories_test

import (
	"testing"

	"zeyrho/harness/lab/sandbox/sandbox04"
	"zeyrho/harness/lab/story"
)

// TestScripts plays this folder's scripts, among them those that you have saved in make sandbox-4.
// This file's name sorts last, so they follow the stories of the page.
func TestScripts(t *testing.T) { story.Scripts(t, sandbox04.NewPlayer) }
