// Package stories_test has the story tests of step 05: short runs in which a client gets a wrong answer
// or loses a write if one rule is missing. See package story.
package stories_test

import (
	"testing"

	"zeyrho/harness/lab/script/cluster05"
	"zeyrho/harness/lab/script/scriptstory"
)

func TestScripts(t *testing.T) { scriptstory.Run(t, cluster05.Begin) }
