package sandbox04

import (
	"testing"

	"zeyrho/harness/lab/story"
)

// TestScripts plays this folder's stories, among them those that a reader has saved in make sandbox-4.
func TestScripts(t *testing.T) { story.Scripts(t, NewPlayer) }
